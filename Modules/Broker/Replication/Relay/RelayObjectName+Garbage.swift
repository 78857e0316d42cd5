// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension RelayObjectName {
    /// Also takes a name with a further ending, which a folder store gives a file until it is whole.
    public init?(listed path: String) { self.init(String(path.prefix(while: { $0 != "." }))) }

    /// A time far ahead counts too, so that a broker's wrong clock cannot keep its objects in the store.
    public func isGarbage(afterMilliseconds lifetime: Int64, at now: Timestamp) -> Bool {
        time < now.advanced(byMilliseconds: -lifetime) || now.advanced(byMilliseconds: lifetime) < time
    }
}
