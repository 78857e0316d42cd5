// SPDX-License-Identifier: Apache-2.0

import Text

/// What is known of the groups of a derived topic.
public struct AggregateAnalysis: Sendable {
    /// A value of one record that an aggregate such as `max` keeps.
    public struct PickedValue: Sendable {
        public let function: String
        public let type: SQLType
        public let sources: Set<SourceField>
    }

    /// The places in the result of the columns that make a group's key.
    public let keyColumns: [Int]
    public let pickedValues: [PickedValue]
    let values: [StateValue]
    /// Those of the `values` that make the key.
    let keyValues: [StateValue]
    /// It reads `AggregateSplit.finalSource`, and gives each group's number and then the author's columns.
    let finalText: String
    /// The names for the columns of the partial query.
    let partialNames: [String]

    static let rowCountColumn = "row_count"

    /// What a group's state holds. See `canRead`.
    public var stateTypes: [String] { values.map(\.signature) }
    /// Whether a state takes kilobytes.
    package var hasSketch: Bool { values.contains(where: \.isSketch) }

    /// Whether the states of one query keep their meaning for the same query with these, perhaps wider, types.
    public static func canRead(_ stored: [String], as types: [String]) -> Bool {
        stored.count == types.count && zip(stored, types).allSatisfy(StateValue.canRead)
    }

    /// - Parameters:
    ///   - proof: The plan of `AggregateSplit.proof`.
    ///   - partial: The plan of the partial query.
    ///   - names: Those of the author's columns.
    init(
        _ split: AggregateSplit, proof: JSONValue, partial: JSONValue, finalText: String, names: [String],
        pickedValues: [PickedValue]
    ) throws(DerivedRefusal) {
        let partial = try AggregatePlan(partial)
        let groups = partial.aggregation.list("groups")
        let keyColumns = try groups.indices.map { index throws(DerivedRefusal) in
            if let place = partial.columns.firstIndex(of: AggregatePlan.column(index)) { return place }
            let name =
                groups[index]["alias"]?.stringValue.map { "'\($0.prefix(200))'" } ?? "each expression of GROUP BY"
            throw .invalid("select \(name), which is part of the output's key")
        }.sorted()
        let proof = try AggregatePlan(proof)
        guard proof.columns.prefix(names.count) == proof.columns.dropFirst(names.count),
            proof.conditions.count != 1, Set(proof.conditions).count <= 1
        else { throw AggregatePlan.unclearNames }
        let types = partial.outputTypes
        var partialNames = partial.columns.indices.map { "unused\($0)" }
        partialNames[partialNames.count - 1] = Self.rowCountColumn
        var values: [StateValue] = []
        for (index, (name, place)) in zip(split.names, split.partialPlaces).enumerated() {
            partialNames[place] = name
            let isPlain = index < split.plainPlaces.count
            let call = isPlain ? nil : partial.source(ofColumn: place)
            values.append(try StateValue(name, type: types[place], call: call, column: isPlain ? names[place] : nil))
        }
        self.keyColumns = keyColumns
        self.pickedValues = pickedValues
        self.values = values
        keyValues = keyColumns.flatMap { place in values.filter { $0.name == partialNames[place] } }
        self.finalText = finalText
        self.partialNames = partialNames
    }

    /// A statement that prints a line for each group of the partial query, sorted by key: the key, the number of the
    /// group's rows and its state, with a space between them.
    func printingGroups(ofPartial text: String) -> String {
        let key = keyValues.isEmpty ? "'all'" : "concat_ws('/',\(keyValues.map(\.keyText).joined(separator: ",")))"
        let state = StateValue.json(values.map { ($0, $0.name) })
        // An empty key would count as none, so it gets a spelling that UTF-8 never uses.
        // A record for which a topic would refuse the state becomes a dead letter now, and does not stop the query.
        let line =
            "CASE WHEN strlen(key)>\(Self.keyByteCountMax) OR strlen(state)>\(Self.stateByteCountMax) "
            + "THEN error('the key of a group has at most \(Self.keyByteCountMax) bytes, and its values "
            + "\(Self.stateByteCountMax)') ELSE if(key='','%C0',key)||' '||\(Self.rowCountColumn)||' '||state END"
        return "SELECT \(line) FROM (SELECT \(key) AS key,\(Self.rowCountColumn),\(state)::VARCHAR AS state "
            + "FROM \(source(ofPartial: text))) ORDER BY key"
    }

    func source(ofPartial text: String) -> String {
        "query(\(SQL.encoded(text))) AS groups(\(partialNames.joined(separator: ",")))"
    }

    private static let keyByteCountMax = 2_048
    private static let stateByteCountMax = 65_536
}
