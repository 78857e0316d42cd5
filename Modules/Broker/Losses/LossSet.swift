// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import Cryptography

/// The losses of one check. An operator accepts each by its name, or all by the name of the set.
package struct LossSet: Sendable {
    /// More names than this make a command line that nobody reads.
    private static let spelledCountMax = 10

    package let members: [Admin.Flaw]
    /// Whether `members` has them all.
    package let isListed: Bool
    package let name: String

    /// - Parameter whole: The name of the set, if `members` has only some of it.
    package init(_ members: [Admin.Flaw], in check: String, partOf whole: String? = nil) {
        (self.members, isListed) = (members, whole == nil)
        name = whole ?? Self.name(of: members.map(\.name), in: check)
    }

    /// `set:CHECK:COUNT:DIGEST`. Any other member gives another name, so it never covers a loss that appears later.
    package static func name(of members: [String], in check: String) -> String {
        let names = Set(members).sorted()
        let hash = HashFunction.sha256.hash(names.flatMap { Array("\($0.utf8.count):\($0)".utf8) })
        let digest = hash.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        return "set:\(check):\(names.count):\(String(digest, radix: 16))"
    }

    package func unaccepted(after accepted: Set<String>) -> [String] {
        guard !accepted.contains(name) else { return [] }
        var seen = accepted
        let open = members.map(\.name).filter { seen.insert($0).inserted }
        // The source chooses the names of groups, and the tool would print control characters as escapes.
        let canBeTyped = open.allSatisfy { $0.utf8.allSatisfy { (0x20..<0x7f).contains($0) } }
        return isListed && open.count <= Self.spelledCountMax && canBeTyped ? open : [name]
    }
}

extension [LossSet] {
    /// The names among `accepted` that none of the sets has. They accept nothing.
    package func strangers(among accepted: [String]) -> [String] {
        var seen = Set(flatMap { $0.members.map(\.name) + [$0.name] })
        return accepted.filter { seen.insert($0).inserted }
    }
}
