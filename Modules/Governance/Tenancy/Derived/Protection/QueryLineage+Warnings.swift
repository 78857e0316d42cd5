// SPDX-License-Identifier: Apache-2.0

internal import Settings

extension QueryLineage {
    /// What the output gives away or loses although the query does not say so, as sentences for its author.
    ///
    /// - Parameter protections: Those of the sources, by topic.
    func warnings(given protections: [String: Protection]) -> [String] {
        let input = protections[input.topic] ?? Protection()
        return [keyWarning(under: input), sharingWarning, conditionWarning(given: protections)]
            .compactMap(\.self)
    }

    private func keyWarning(under protection: Protection) -> String? {
        guard keepsKey, protection.subject == .key || !protection.maskedFields.isEmpty else { return nil }
        if protection.subject == .key, dropsSubjectKeys == true {
            return "The records have no key, because the input's key names a person. To keep it, select _key."
        }
        if protection.subject == .key, SubjectSearch(for: 0, under: protection, in: self).isKeyOrSubjectSelected {
            return nil
        }
        let content = protection.subject == .key ? "names a person" : "may repeat a masked value"
        return "Each record keeps the key of its input record, which \(content). Readers with full access get it, "
            + "whichever columns the query selects."
    }

    /// Sources that are joined on their subjects name the same person.
    private var sharingWarning: String? {
        let stamped = stampedSources
        guard let first = stamped.first else { return nil }
        let namesOthers = stamped.dropFirst().contains { index in
            if let own = places(of: index) { return own != places(of: first) }
            return sources[index].trace?.inInput != sources[first].trace?.inInput
        }
        guard namesOthers else { return nil }
        return "An erasure in any of \(listing(stamped.map { sources[$0].topic })) removes all derived records with "
            + "that id. If these topics give one id to different people, the other person's derived records go too."
    }

    private func conditionWarning(given protections: [String: Protection]) -> String? {
        let masked = conditionFields.filter {
            FieldMask(protections[$0.topic]?.maskedFields ?? []).hides(wrappedField: $0.steps)
        }
        guard !masked.isEmpty else { return nil }
        return "A condition uses the masked \(listing(masked.map(\.name))). Even masked readers of the output learn "
            + "which records meet it."
    }

    /// The indices of the sources whose people are in `subjectHeader`.
    private var stampedSources: [Int] {
        sources.indices.filter { sources[$0].trace.map { !($0.inInput + $0.inColumns).isEmpty } ?? false }
    }

    private func places(of source: Int) -> Set<ErasureSubject>? {
        let subject = ErasureSubject.read(sources[source].trace?.subject) ?? .unnamed
        return SubjectSearch(for: source, under: Protection(subject: subject), in: self).places
    }
}
