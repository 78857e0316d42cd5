// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The relay objects in a broker's memory. Each is needed right after it has arrived, so the oldest go first.
public struct RelayCache: Sendable {
    public private(set) var byteCount = 0
    private var objects: [UInt64: SharedBytes] = [:]
    /// The keys of `objects`, oldest first.
    private var keys: [UInt64] = []

    public init() {}

    /// Keeps an object, even if it alone exceeds `byteCountMax`.
    public mutating func insert(_ object: SharedBytes, as key: UInt64, byteCountMax: Int) {
        remove(key)
        while byteCount + object.count > byteCountMax, let oldest = keys.first { remove(oldest) }
        objects[key] = object
        keys.append(key)
        byteCount += object.count
    }

    public mutating func remove(_ key: UInt64) {
        guard let object = objects.removeValue(forKey: key) else { return }
        keys.removeAll { $0 == key }
        byteCount -= object.count
    }

    /// Nil if the object is not here, or does not have that range.
    public func bytes(of reference: RelayReference) -> SharedBytes? {
        guard let object = objects[reference.object], reference.position >= 0, reference.byteCount >= 0,
            reference.byteCount <= object.count - reference.position
        else { return nil }
        return object.slice(from: reference.position, count: reference.byteCount)
    }
}
