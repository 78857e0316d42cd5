// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

extension AvroSchema {
    /// A decoded value with its logical types as people write them. A union's value still names its type.
    func plain(_ value: JSONValue, as type: AvroType) -> JSONValue {
        if let logicalType = AvroLogicalType(of: type, among: definitions) { return logicalType.plain(value) ?? value }
        switch (type.form, value) {
        case (.array(let type), .array(let elements)): return .array(elements.map { plain($0, as: type) })
        case (.map(let type), .object(let members)): return .object(members.map { plain($0, as: type) })
        case (.union(let branches), .object(let members)):
            let branch = branches.filter { $0.form.name(among: definitions) == members.first?.name }
            return .object(zip(members, branch).map(plain))
        case (.named(let place), .object(let members)):
            guard case .record(let fields, _) = definitions[place].body else { return value }
            return .object(zip(members, fields).map { plain($0, as: $1.type) })
        default: return value
        }
    }

    private func plain(_ member: JSONMember, as type: AvroType) -> JSONMember {
        JSONMember(member.name, plain(member.value, as: type))
    }
}
