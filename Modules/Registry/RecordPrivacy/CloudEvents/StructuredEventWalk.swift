// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Steps through a CloudEvent in JSON. It treats the data as a record's value, and the attributes as its headers.
struct StructuredEventWalk {
    private let members: [JSONMember]
    private let schema: ConnectSchema?
    private let inspection: Inspection

    /// Nil for any other value.
    init?(_ value: JSONValue, _ schema: ConnectSchema?, for inspection: Inspection) {
        guard EventBinding.isStructured(value), case .object(let members) = value else { return nil }
        self.members = members
        self.schema = schema
        self.inspection = inspection
    }

    /// - Returns: Nil if nothing changes.
    func run(from outer: PathState) throws(DecodeError) -> MaskedJSON? {
        inspection.meetEnvelope()
        inspection.isStructuredEvent = true
        let states = members.map { state(of: $0.name, from: outer) }
        var changes = [MaskedJSON?](repeating: nil, count: members.count)
        var visible: [Int] = []
        var hasMatchedAttribute = false
        for (index, state) in states.enumerated() {
            if EventBinding.isData(members[index].name) {
                changes[index] = try pass(dataAt: index, in: state)
            } else if state == .matched {
                _ = try pass(memberAt: index, in: state)
                hasMatchedAttribute = hasMatchedAttribute || members[index].value != .null
            } else {
                visible.append(index)
            }
            if state == .matched { changes[index] = .hole }
        }
        // These go last, when all masked values are known.
        let hiddenCount = inspection.values.hidden.count
        for index in visible { changes[index] = try pass(attributeAt: index, in: states[index]) }
        guard inspection.isMasking else {
            if hasMatchedAttribute, inspection.eventDataGap == .undecodable { inspection.eventDataGap = nil }
            return nil
        }
        // An attribute can repeat what a later one hides.
        if inspection.values.hidden.count > hiddenCount {
            for index in visible { changes[index] = try pass(attributeAt: index, in: states[index]) }
        }
        // A key may repeat an attribute that has stayed.
        for index in visible where changes[index] == nil {
            changes[index] = try pass(memberAt: index, in: states[index])
        }
        guard changes.contains(where: { $0 != nil }) else { return nil }
        return .object(zip(members, changes).map { ($0.name, $1 ?? .kept($0.value)) })
    }

    private func state(of name: String, from outer: PathState) -> PathState {
        let paths = EventPaths(inspection)
        let next =
            EventBinding.isData(name)
            ? paths.state(ofData: name, from: outer) : paths.state(ofAttribute: name, from: outer)
        return inspection.markingSynonyms?[name]?.reduce(next) { paths.state(ofAttribute: $1, from: $0) } ?? next
    }

    private func pass(memberAt index: Int, in state: PathState) throws(DecodeError) -> MaskedJSON? {
        let inner = schema?.member(members[index].name, at: index, inspection.budget)
        return try JSONWalk(inspection).pass(members[index].value, inner, in: state)
    }

    private func pass(attributeAt index: Int, in state: PathState) throws(DecodeError) -> MaskedJSON? {
        guard inspection.isMasking else { return try pass(memberAt: index, in: state) }
        let member = members[index]
        if let text = member.value.stringValue {
            if EventBinding.isVersion(member.name, text) { return nil }
            if MaskedRecord.mayQuoteRecord(member.name, SharedBytes(text)) { return .hole }
        }
        inspection.hidesRepeats = true
        defer { inspection.hidesRepeats = false }
        return try pass(memberAt: index, in: state)
    }

    // MARK: The data

    private func pass(dataAt index: Int, in state: PathState) throws(DecodeError) -> MaskedJSON? {
        let text = members[index].value.stringValue
        let encoded = members[index].name == EventBinding.encodedDataName ? text : nil
        guard state != .matched else {
            // All of it is masked, so it need not be readable.
            if let encoded { _ = try? pass(base64: encoded, from: state) }
            if let text, inspection.isMasking { _ = try JSONWalk(inspection).pass(embedded: .string(text), in: state) }
            return try pass(memberAt: index, in: state)
        }
        if let text, encoded == nil, !text.isEmpty {
            switch try JSONWalk(inspection).pass(embedded: .string(text), in: state) {
            case .kept?: return nil
            case .changed(let document)?: return .changed(document.string)
            case .blank?: return giveUp(.undecodable)
            case nil: guard hasJSONData else { return giveUp(.undecodable) }
            }
        }
        return try EventPaths(inspection).within(state) { () throws(DecodeError) -> MaskedJSON? in
            guard let encoded else { return try pass(memberAt: index, in: .bare) }
            do throws(SubjectReader.Gap) { return try pass(base64: encoded, from: .bare) } catch {
                return giveUp(error)
            }
        }
    }

    private var hasJSONData: Bool {
        JSONValue.object(members)["datacontenttype"]?.stringValue?.lowercased().contains("json") ?? true
    }

    private func pass(base64 text: String, from state: PathState) throws(SubjectReader.Gap) -> MaskedJSON? {
        guard !text.isEmpty else { return nil }
        guard inspection.embeddingCount < Inspection.embeddingCountMax, let bytes = Base64.decode(text) else {
            throw .undecodable
        }
        inspection.embeddingCount += 1
        defer { inspection.embeddingCount -= 1 }
        let data = SharedBytes(bytes)
        let masked: SharedBytes?
        if let part = try inspection.walk(tagged: data, header: nil, as: .value, from: state) {
            masked = part.bytes
        } else {
            masked = try inspection.walk(plain: data, as: .value, from: state)
        }
        guard let masked else { return nil }
        inspection.budget.spend(text: 2 * masked.count)
        return .changed(Base64.encode(masked.array))
    }

    /// The walk goes on, since an attribute may name the subject.
    private func giveUp(_ gap: SubjectReader.Gap) -> MaskedJSON {
        inspection.eventDataGap = gap
        return .hole
    }
}
