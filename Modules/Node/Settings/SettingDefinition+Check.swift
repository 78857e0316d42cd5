// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import Text

extension SettingDefinition {
    /// Validates a value for this setting.
    ///
    /// - Returns: The text to store: trimmed, and with a number converted to the setting's own unit.
    package func checked(_ value: String) throws(SettingError) -> String {
        let text = value.trimmingSpaces
        switch kind {
        case .boolean:
            guard Bool.read(text) != nil else { throw malformed(value) }
            try checkText(text.lowercased(), value)
        case .int:
            guard let number = unit.number(in: text), Int32(exactly: number) != nil else { throw malformed(value) }
            try check(number, value)
            return String(number)
        case .long:
            guard let number = unit.number(in: text) else { throw malformed(value) }
            try check(number, value)
            return String(number)
        case .double:
            let plain = unit.number(in: text).map { String($0) } ?? text
            guard let number = Double(plain), number.isFinite else { throw malformed(value) }
            guard allowed != .fraction || (0...1).contains(number) else { throw notAllowed(value) }
            return plain
        case .string where allowed == .shareOffsetReset:
            guard ShareOffsetReset.read(text) != nil, ShareOffsetReset.ambiguity(of: text) == nil else {
                throw notAllowed(value)
            }
            return text
        case .string, .password:
            try checkText(text, value)
            if case .oneOfInAnyCase = allowed { return text.lowercased() }
        case .list: try checkList([String].split(text), value)
        }
        return text
    }

    private func check(_ number: Int64, _ value: String) throws(SettingError) {
        let isAllowed =
            switch allowed {
            case .atLeast(let low): number >= low
            case .between(let low, let high): (low...high).contains(number)
            case .betweenOr(let low, let high, let special): (low...high).contains(number) || number == special
            default: true
            }
        guard isAllowed else { throw notAllowed(value) }
    }

    private func checkText(_ text: String, _ value: String) throws(SettingError) {
        let isAllowed =
            switch allowed {
            case .oneOf(let values): values.contains(text)
            case .oneOfInAnyCase(let values): values.contains(text.lowercased())
            case .form: valueType.read(text) != nil
            case .region: Residency.isRegion(text)
            case .erasureSubject: ErasureSubject.read(text) != nil
            case .nonEmpty: !text.isEmpty
            case .beginning(let beginnings): beginnings.contains { text.hasPrefix($0) && text != $0 }
            case .principals: SuperUsers.read(text) != nil
            case .principalMapping: PrincipalMapping.read(text) != nil
            case .topicName: text.isEmpty || TopicName.problem(of: text) == nil
            case .applicationTopicName: text.isEmpty || TopicName.problem(of: text) == nil && !text.hasPrefix("_")
            default: true
            }
        guard isAllowed else { throw notAllowed(value) }
    }

    private func checkList(_ elements: [String], _ value: String) throws(SettingError) {
        let isAllowed =
            switch allowed {
            case .someOf(let values): elements.allSatisfy(values.contains)
            case .oneOrMoreOf(let values): !elements.isEmpty && elements.allSatisfy(values.contains)
            case .nonEmpty: !elements.isEmpty
            case .residency: Residency.read(value) != nil
            case .copyOrigins: elements.allSatisfy { CopyOrigin($0) != nil }
            case .httpOrigins: elements.allSatisfy(HTTPOrigins.isValid)
            case .acknowledgements:
                elements.count <= AcknowledgedFinding.countMax && elements.allSatisfy { AcknowledgedFinding($0) != nil }
            case .form: valueType.read(value.trimmingSpaces) != nil
            case .oneElement: elements.count == 1
            case .listeners: ListenerAddress.parse(elements) != nil
            case .listenerProtocols: ListenerProtocols(parsing: elements) != nil
            case .endpoints: Endpoints(parsing: elements) != nil
            case .voters: QuorumVoters(parsing: elements) != nil
            case .clientMatches: ClientMatch(parsing: elements) != nil
            case .addressCounts: AddressCounts(parsing: elements) != nil
            case .namedTexts: NamedTexts(parsing: elements) != nil
            case .throttledReplicas: ThrottledReplicas(parsing: elements) != nil
            default: true
            }
        guard isAllowed else { throw notAllowed(value) }
    }

    private func malformed(_ value: String) -> SettingError {
        .malformed(name: name, value: isSensitive ? "(hidden)" : value, kind: kind, unit: unit)
    }

    private func notAllowed(_ value: String) -> SettingError {
        .notAllowed(name: name, value: isSensitive ? "(hidden)" : value, allowed: allowed)
    }
}
