// SPDX-License-Identifier: Apache-2.0

package import Metadata

/// What a link has to write and remove, so that the standby has the source's rules, quotas or users beside its own.
///
/// The link changes only the items that it has written itself. Every list is sorted.
package struct CopyPlan<Key: Hashable & Comparable, Value: Equatable> {
    /// Items that are missing, or that are the link's and outdated.
    package private(set) var writes: [(key: Key, value: Value)] = []
    /// Items of the link that the source no longer has.
    package private(set) var removals: [Key] = []
    /// Items that the standby has of its own, with another value than the source.
    package private(set) var clashes: [Key] = []
    /// Items that the standby has of its own, with the source's value. They stay when the source removes them.
    package private(set) var shared: [Key] = []
    /// To record before the writes.
    package private(set) var gained: [CopiedItem] = []
    /// To record after the removals.
    package private(set) var lost: [CopiedItem] = []

    /// - Parameters:
    ///   - copied: The fingerprints of what the link has written.
    ///   - adopts: Whether an equal item of the standby becomes the link's.
    ///   - isFrozen: Whether an item of the link stays although the source does not have it.
    package init(
        wanted: [Key: Value], present: [Key: Value], copied: Set<CopiedItem>, adopts: Bool,
        isFrozen: (Key) -> Bool = { _ in false }, fingerprint: (Key) -> CopiedItem
    ) {
        var unwanted = copied
        for (key, value) in wanted.sorted(by: { $0.key < $1.key }) {
            let item = fingerprint(key)
            let isCopied = unwanted.remove(item) != nil
            switch present[key] {
            case nil:
                writes.append((key, value))
                if !isCopied { gained.append(item) }
            case value where isCopied: break
            case value: if adopts { gained.append(item) } else { shared.append(key) }
            case _?: if isCopied { writes.append((key, value)) } else { clashes.append(key) }
            }
        }
        guard !unwanted.isEmpty else { return }
        for key in present.keys.sorted() where wanted[key] == nil {
            let item = fingerprint(key)
            guard unwanted.contains(item) else { continue }
            if isFrozen(key) { unwanted.remove(item) } else { removals.append(key) }
        }
        lost = unwanted.sorted()
    }
}
