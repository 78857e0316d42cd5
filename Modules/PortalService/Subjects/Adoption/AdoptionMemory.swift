// SPDX-License-Identifier: Apache-2.0

/// What the last round of the adoption's job has found.
final class AdoptionMemory: Sendable {}
