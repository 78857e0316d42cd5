// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
internal import Tenancy

/// One access as it exists now.
package struct HeldAccess: Sendable {
    /// Keeps an item, and so a write of many items, small.
    private static let textLengthMax = 300

    package let source: AccessSource
    /// Not decided yet.
    package var entry: ReviewEntry
    /// Whether its end is announced, or is being carried out.
    var isEnding = false

    /// - Parameter serial: Tells this access from an earlier one of the same names. All names go into the id, so an
    ///   access that changes is a new item, for which no earlier decision counts.
    init(
        _ source: AccessSource, _ kind: ReviewEntry.Kind, of tenant: String, in environment: String? = nil,
        holder: String, right: String, target: String, since start: Timestamp?, serial: String = "", use: LastUse
    ) {
        let names = [kind.rawValue, tenant, environment ?? "", holder, right, target, serial]
        let identity = names.map { "\($0.utf8.count):\($0)" }.joined()
        self.source = source
        entry = ReviewEntry(
            id: String(fingerprint(of: identity.utf8).prefix(16)), kind: kind, tenant: tenant, environment: environment,
            holder: Self.clipped(holder), right: Self.clipped(right), target: Self.clipped(target),
            since: start.map(Moment.init(toTheSecond:)), use: use.verdict,
            lastUsedAt: use.time.map(Moment.init(toTheSecond:)),
            useNote: use.note.isEmpty ? nil : Self.clipped(use.note))
    }

    func described(purpose: String?, approvedBy: String?, until end: Timestamp? = nil) -> HeldAccess {
        var access = self
        access.entry.purpose = purpose.map(Self.clipped)
        access.entry.approvedBy = approvedBy
        access.entry.endsAt = end.map(Moment.init(toTheSecond:))
        return access
    }

    private static func clipped(_ text: String) -> String {
        let scalars = text.unicodeScalars
        return scalars.count <= textLengthMax
            ? text : String(String.UnicodeScalarView(scalars.prefix(textLengthMax))) + "…"
    }
}

extension Moment {
    /// As it is stored, so that it equals its stored copy.
    init(toTheSecond time: Timestamp) { self.init(Timestamp(time.rawValue / 1_000 * 1_000)) }
}
