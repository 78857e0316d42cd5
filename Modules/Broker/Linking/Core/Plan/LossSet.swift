// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Cryptography
internal import Metadata

/// The losses of one check. An operator accepts each by its name, or all by the name of the set.
struct LossSet: Sendable {
    /// More names than this make a command line that nobody reads.
    private static let spelledCountMax = 10

    let members: [Admin.Flaw]
    /// Whether `members` has them all.
    let isListed: Bool
    let name: String

    init(_ members: [Admin.Flaw], of report: Admin.LinkDutyReport) {
        (self.members, isListed) = (members, report.omittedLossCount == 0)
        name = isListed ? Self.name(of: members.map(\.name), in: report.duty) : report.lossSet
    }

    /// `set:CHECK:COUNT:DIGEST`. Any other member gives another name, so it never covers a loss that appears later.
    static func name(of members: [String], in check: String) -> String {
        let names = Set(members).sorted()
        let hash = HashFunction.sha256.hash(names.flatMap { Array("\($0.utf8.count):\($0)".utf8) })
        let digest = hash.prefix(8).reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
        return "set:\(check):\(names.count):\(String(digest, radix: 16))"
    }

    func unaccepted(after accepted: Set<String>) -> [String] {
        guard !accepted.contains(name) else { return [] }
        let open = members.map(\.name).filter { !accepted.contains($0) }.distinct
        // The source chooses the names of groups, and the tool would print control characters as escapes.
        let canBeTyped = open.allSatisfy { $0.utf8.allSatisfy { (0x20..<0x7f).contains($0) } }
        return isListed && open.count <= Self.spelledCountMax && canBeTyped ? open : [name]
    }
}

extension Admin.LinkFinding {
    var isLoss: Bool { kind != .note && !isLag }

    /// The name by which an operator accepts it.
    func lossName(in link: Link) -> String {
        if kind == .failure { return "unknown:\(duty)" + (resource.isEmpty ? "" : ":\(resource)") }
        return resource.isEmpty ? "\(duty):\(link.name)" : resource
    }
}

extension [String] {
    /// Without repeats, in order.
    var distinct: [String] {
        var seen: Set<String> = []
        return filter { seen.insert($0).inserted }
    }
}
