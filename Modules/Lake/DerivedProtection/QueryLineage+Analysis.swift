// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import SchemaRegistry
package import Settings
package import Tenancy
internal import Text

extension QueryLineage {
    /// Marks a schema of CloudEvents, so the lineage keeps it even if the query does not use it.
    static let eventColumn = "specversion"

    /// - Parameters:
    ///   - protections: Those of the sources, by topic.
    ///   - valueSubjects: As in `Grouping`.
    package init(
        _ analysis: DerivedAnalysis, of definition: DerivedDefinition, under protections: [String: Protection],
        valueSubjects: [String: String] = [:]
    ) throws {
        let given = definition.sources
        func field(_ field: SourceField) -> LineageField {
            guard let index = given.firstIndex(where: { $0.table == "\(field.table)" }) else {
                preconditionFailure("\(field.table) is not among the sources of its query")
            }
            return LineageField(source: index, topic: given[index].topic, path: field.path, jsonPath: field.jsonPath)
        }
        let used = analysis.usedFields.sorted().map(field)
        let sources = try given.enumerated().map { index, source in
            let names = Set(used.filter { $0.source == index }.compactMap(\.path.first)).union([Self.eventColumn])
            var schema = try IcebergSchema(text: source.schema)
            // The comments of the metadata columns say by which rules the others were made.
            schema.fields.removeAll { !names.contains($0.name) && (OwnColumn($0) == nil || $0.doc == nil) }
            let isMixed = analysis.mixedLookups.contains { "\($0)" == source.table }
            return Source(topic: source.topic, schema: schema.json.text, isMixed: isMixed)
        }
        let columns = analysis.columns.map { column in
            let equated = column.revealed.subtracting(column.sources).sorted().map(field)
            let members = column.rewritten.sorted().map { field($0).anyMember }
            // No erasure would recognize bytes in JSON's Base64, or a value that Protobuf splits into fields.
            let isChanged =
                switch definition.format {
                case .avro: false
                case .protobuf: OutputType(column.type).protobufType?.file != nil
                case .json, nil: column.type == .scalar("BLOB")
                }
            return Column(
                name: column.name, sources: column.sources.sorted().map(field), equated: equated + members,
                copyOf: isChanged ? nil : column.copyOf.map(field))
        }
        self.init(sources: sources, columns: columns, keepsKey: definition.key == nil && analysis.aggregate == nil)
        grouping = try Grouping(analysis, of: definition, field: field)
        grouping?.valueSubjects = valueSubjects
        usedFields = used
        conditionFields = analysis.conditionFields.sorted().map(field)
        equalities = analysis.equalities.map { [field($0.left), field($0.right)] }
        traceSubjects(under: protections)
    }

    /// Decides whom the headers of the output's records name.
    package mutating func traceSubjects(under protections: [String: Protection]) {
        if let privacy = GroupPrivacy(of: self, under: protections) {
            if grouping?.isAnonymous == false { grouping?.subjectPlaces = privacy.commonPlaces }
            for index in inputs.indices {
                let subject = "\(protections[sources[index].topic]?.subject ?? .unnamed)"
                sources[index].trace = subject.isEmpty ? nil : SubjectTrace(subject: subject, inInput: [subject])
            }
            return
        }
        let own = protections[input.topic] ?? Protection()
        let isLeftOut = own.subject != .unnamed && !SubjectSearch(for: 0, under: own, in: self).isKeyOrSubjectSelected
        dropsSubjectKeys = keepsKey && isLeftOut ? true : nil
        for (index, source) in sources.enumerated() {
            let trace = protections[source.topic].flatMap { SubjectSearch(for: index, under: $0, in: self).trace }
            // A join on a masked field of the input must not put that field into a header.
            let exposes = trace?.inInput.contains { $0 != "key" && own.mayMask($0) } == true
            sources[index].trace = index > 0 && exposes ? nil : trace
        }
    }
}

extension DerivedAnalysis {
    /// As a definition stores them.
    package var definedColumns: [DerivedDefinition.Column] { columns.map { .init(name: $0.name, type: $0.typeName) } }
}

extension LineageField {
    /// The last step of `anyMember`. The analysis follows only plain names, so no real member has it.
    static let wildcard = "*"

    /// An unknown member of the document that the field may hold.
    package var anyMember: LineageField {
        LineageField(source: source, topic: topic, path: path, jsonPath: jsonPath + [Self.wildcard])
    }
}

extension Protection {
    /// Whether masked readers may not get what is at a place, which is written like an erasure subject.
    func mayMask(_ place: String) -> Bool {
        Protection(maskedFields: maskedFields, subject: ErasureSubject.read(place) ?? .unnamed).mayMaskSubject
    }
}
