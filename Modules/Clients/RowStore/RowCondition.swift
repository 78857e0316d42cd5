// SPDX-License-Identifier: Apache-2.0

internal import GRDB

/// Which rows of a kind a caller wants. SQLite decides it from indexes alone, and reads no document.
///
/// Each member that it names has to be one of `TableSettings.indexedMembers`.
public indirect enum RowCondition: Sendable {
    case id(among: [String])
    case idBegins(with: String)
    /// As SQL's `LIKE`, which ignores letter case: `%` is any text, and `_` any character.
    case idIsLike(String)
    /// The member has one of these texts.
    case member(String, among: [String])
    /// The member has a number from this one on.
    case number(String, from: Int64)
    /// The member has the id of a row of another kind that meets the condition.
    case reference(String, to: String, RowCondition)
    /// The row of another kind with the same id meets the condition.
    case namesake(String, RowCondition)
    /// Each word of the text begins a word of the searched members, or of the first of them.
    case words(String, inTitle: Bool = false)
    case all([RowCondition])
    case any([RowCondition])
    case not(RowCondition)

    public static let always = all([])
    public static let never = any([])

    public static func member(_ member: String, is value: String) -> RowCondition { .member(member, among: [value]) }

    /// An expression in `rowid` and `id`, which `rows` and each table of words have.
    ///
    /// SQLite computes each subquery once, as a set. The plus signs keep it from looking each member of a set up, so
    /// that the outer query walks one index, and stops when it has enough.
    func sql(for kind: String) -> SQL {
        switch self {
        case .id(let ids): return "+id IN \(ids)"
        case .idBegins(let prefix): return "instr(id, \(prefix)) = 1"
        case .idIsLike(let pattern): return "id LIKE \(pattern)"
        case .member(_, among: []): return "0"
        case .member(let member, let values): return Self.test(member, "IN \(values)", of: kind)
        case .number(let member, let least): return Self.test(member, ">= \(least)", of: kind)
        case .reference(let member, let other, let condition):
            return Self.test(member, "IN (\(literal: condition.ids(of: other)))", of: kind)
        case .namesake(let other, let condition): return "+id IN (\(literal: condition.ids(of: other)))"
        case .words(let text, let inTitle):
            guard let match = TableRows.match(text, inTitle: inTitle, of: kind) else { return "0" }
            return "+rowid IN (SELECT rowid FROM \(literal: match))"
        case .all(let conditions): return Self.join(conditions, by: " AND ", ending: "1", for: kind)
        case .any(let conditions): return Self.join(conditions, by: " OR ", ending: "0", for: kind)
        case .not(let condition): return "NOT (\(literal: condition.sql(for: kind)))"
        }
    }

    /// A query of the ids of the rows that meet the condition.
    func ids(of kind: String) -> SQL { "SELECT id FROM rows WHERE kind = \(kind) AND \(literal: sql(for: kind))" }

    private static func test(_ member: String, _ test: SQL, of kind: String) -> SQL {
        let value = TableRows.expression(of: member)
        return """
            +rowid IN (SELECT rowid FROM rows INDEXED BY rows_\(sql: member)
            WHERE kind = \(kind) AND \(sql: value) \(literal: test))
            """
    }

    private static func join(_ conditions: [Self], by separator: String, ending empty: SQL, for kind: String) -> SQL {
        conditions.isEmpty ? empty : "(\(literal: conditions.map { $0.sql(for: kind) }.joined(separator: separator)))"
    }
}
