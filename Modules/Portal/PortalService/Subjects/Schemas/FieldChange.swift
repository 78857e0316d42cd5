// SPDX-License-Identifier: Apache-2.0

package import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport

/// A field that differs between two versions of a schema.
package struct FieldChange: Equatable, Sendable {
    /// Dotted for a nested field: `address.city`.
    package let path: String
    /// The field's type in words; nil in the version that lacks the field.
    package let before, after: String?

    /// The added and the changed fields in the order of the new version, and then the removed ones.
    package static func all(from old: FieldTree, to new: FieldTree) -> [FieldChange] {
        let oldFields = old.typedFields
        let newFields = new.typedFields
        let before = Dictionary(oldFields) { first, _ in first }
        let kept = Set(newFields.map(\.path))
        return newFields.filter { before[$0.path] != $0.type }
            .map { FieldChange(path: $0.path, before: before[$0.path], after: $0.type) }
            + oldFields.filter { !kept.contains($0.path) }.map {
                FieldChange(path: $0.path, before: $0.type, after: nil)
            }
    }
}

extension FieldTree {
    fileprivate var typedFields: [(path: String, type: String)] {
        fields.map { ($0.path.joined(separator: "."), $0.field.typeWords + ($0.field.isRequired ? "" : ", optional")) }
    }

    private var typeWords: String {
        if kind == .array, let element = children.first { return "list of \(element.typeWords)" }
        if !symbols.isEmpty { return "one of " + symbols.joined(separator: ", ") }
        return typeName.isEmpty ? "any" : typeName
    }
}

extension VisibleRegistry {
    /// Nil if a version is invalid or too large, or refers to a schema that the account may not read.
    package func fieldChanges(from old: SchemaVersion, to new: SchemaVersion) async throws -> [FieldChange]? {
        do {
            let before = try await parse(old.definition, in: old.subject.context)
            let after = try await parse(new.definition, in: new.subject.context)
            return try await WorkLane.run { budget in
                let trees = [before, after].map { FieldTree(of: $0, budget: budget) }
                guard trees.allSatisfy({ $0.pay(from: budget) }) else { return nil }
                return FieldChange.all(from: trees[0], to: trees[1])
            }
        } catch is TenancyRefusal, is ParseError {
            return nil
        } catch let refusal as WorkRefusal where refusal.isPermanent {
            return nil
        }
    }
}
