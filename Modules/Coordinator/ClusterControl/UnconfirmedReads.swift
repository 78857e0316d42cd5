// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Settings

extension SecurityImage {
    /// The records that mask the full reads of a topic which are not confirmed for all its masks.
    ///
    /// They are written together with a new mask, so that mask holds without waiting for a portal.
    /// - SeeAlso: docs/contributing/decisions/0046-masked-grants.md
    func records(maskingReadsOf topic: String, under protection: Protection) -> [MetadataRecord] {
        guard hasEndingEntries, !protection.maskedFields.isEmpty else { return [] }
        return entries(AccessFilter(kind: .topic, name: topic, match: .literal, operation: .read))
            .flatMap { records(masking: $0, under: protection) }
    }

    /// Empty if the rule may stay. What takes its place has its binding, so the portal knows that rule as its own.
    func records(masking entry: AccessControlEntry, under protection: Protection) -> [MetadataRecord] {
        guard let confirmed = confirmedMasks(of: entry) else { return [] }
        // Only the portal can tell which grants the mask of this header ends.
        let known = Protection(maskedFields: confirmed.fields + [ErasureSubject.stampHeaderName])
        guard !known.missingMasks(of: protection).isEmpty else { return [] }
        var successor = entry
        if confirmed.leavesDeny { successor = entry.denied } else { successor.operation = .readMasked }
        var changes: [SecurityRecord] = []
        if !contains(successor) {
            changes.append(topicID(of: entry).map { .entryBound(successor, to: $0) } ?? .entryAdded(successor))
            if !confirmed.leavesDeny, let expiry = expiries[entry] {
                changes.append(.entryExpirySet(successor, expiry))
            }
        }
        return (changes + [.entryRemoved(entry)]).map(MetadataRecord.security)
    }
}
