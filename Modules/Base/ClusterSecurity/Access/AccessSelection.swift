// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections

/// Selects access rules for a listing. A rule must satisfy every part that is not empty.
public struct AccessSelection: Sendable {
    public var filter: AccessFilter
    public var principals: Set<Principal> = []
    /// What the principal begins with, such as `Role:` or `User:shop.`.
    public var principalPrefix = ""
    /// The name of the resource begins with one of these.
    public var resourcePrefixes: [String] = []

    public init(_ filter: AccessFilter = AccessFilter()) { self.filter = filter }

    /// The principals that the selection names; nil if it names none.
    fileprivate var named: Set<Principal>? {
        guard let principal = filter.principal else { return principals.isEmpty ? nil : principals }
        return principals.isEmpty || principals.contains(principal) ? [principal] : []
    }

    fileprivate func hasPrefix(_ principal: Principal) -> Bool {
        principalPrefix.isEmpty || principal.description.utf8.starts(with: principalPrefix.utf8)
    }

    fileprivate func hasPrefix(_ pattern: ResourcePattern) -> Bool {
        resourcePrefixes.isEmpty || resourcePrefixes.contains { pattern.name.utf8.starts(with: $0.utf8) }
    }
}

extension SecurityImage {
    /// Principals with more patterns than this are served from the index, so that no page sorts them all.
    private static let sortedPatternCountMax = 10_000

    /// The selected rules that follow `last`, sorted. They are found only as the caller takes them.
    public func entries(
        _ selection: AccessSelection, after last: AccessControlEntry?
    ) -> AnySequence<AccessControlEntry> {
        let named = selection.named
        let entries = patterns(selection, from: last?.pattern).lazy.flatMap { pattern in
            let holders = subjects[pattern]
            let principals = named.map { $0.count < holders.count ? Array($0) : holders.keys.filter($0.contains) }
            return (principals ?? Array(holders.keys)).filter(selection.hasPrefix).sorted().lazy.flatMap {
                holders[$0]?.entries(pattern, $0).filter(selection.filter.picks) ?? []
            }
        }
        return AnySequence(entries.drop { entry in last.map { entry <= $0 } ?? false })
    }

    /// A sorted superset of the patterns of the selected rules, without those below `first`.
    private func patterns(_ selection: AccessSelection, from first: ResourcePattern?) -> AnySequence<ResourcePattern> {
        if let few = selection.filter.name == nil ? fewPatterns(ofPrincipalsIn: selection) : patterns(selection.filter)
        {
            return AnySequence(few.filter { $0 >= first ?? $0 && selection.hasPrefix($0) })
        }
        let prefixes = (selection.filter.kind.map { [$0] } ?? ResourceKind.allCases).flatMap { kind in
            (selection.resourcePrefixes.isEmpty ? [""] : selection.resourcePrefixes).map {
                ResourcePattern(kind, $0).sortName
            }
        }
        return sortedPatterns.elements(from: first, withPrefixes: prefixes, name: \.sortName)
    }

    /// The sorted patterns of the selected principals; nil if they are many, or if all principals are selected.
    private func fewPatterns(ofPrincipalsIn selection: AccessSelection) -> [ResourcePattern]? {
        guard selection.named != nil || !selection.principalPrefix.isEmpty else { return nil }
        let principals =
            selection.named.map(AnySequence.init)
            ?? sortedPrincipals.elements(from: nil, withPrefixes: [selection.principalPrefix], name: \.description)
        var patterns: [ResourcePattern] = []
        for principal in principals {
            patterns += rights[principal]?.patterns ?? []
            guard patterns.count <= Self.sortedPatternCountMax else { return nil }
        }
        return Set(patterns).sorted()
    }
}

extension ResourcePattern {
    /// A text whose bytes ascend with the patterns.
    fileprivate var sortName: String { String(UnicodeScalar(UInt8(kind.rawValue))) + name }
}
