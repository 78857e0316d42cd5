// SPDX-License-Identifier: Apache-2.0

/// A field that makes Swift pass the struct around it by address.
///
/// Swift otherwise copies a struct, however large, before each call of a method that does not mutate it. It never does
/// that to a struct with an existential in it. `Benchmarks/run batch` counts the copied bytes.
struct PassedByAddress: Sendable {
    private let existential: (any Sendable)? = nil
}
