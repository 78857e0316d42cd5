// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import LakeRows
package import MaskedReading
internal import RecordPrivacy
package import SchemaRegistry

/// The topic that a query reads, as the query's team sees it.
package struct StreamSource: Sendable {
    /// The topic's masks if the team has a masked grant; nil if it may read everything.
    package var maskedFields: [String]?
    /// Whether a record replaces the earlier ones with its key.
    package var isCompacted = false
    package var home = RowWriter.Home()
    package var inference = StreamWriter.Inference.withoutSchema
    /// Those of the topic's table. A value that does not fit one is null.
    package var declaredTypes = DeclaredTypes()
    let masking: TopicMasking
    private let topic: String

    /// - Parameter masking: Finds the topic's schemas. Nobody else may refresh it during a call.
    package init(topic: String, masking: TopicMasking) {
        self.topic = topic
        self.masking = masking
    }

    /// The columns for a new query: those of the subject's latest version, and those that the samples add.
    package func columns(sampling samples: [InputBatches]) async throws(DerivationFault) -> IcebergSchema {
        try await refresh()
        while true {
            let writer = writer(of: nil)
            let view = masking.view
            do { try writer.addLatestColumns(in: view.scope, view.registry, inferring: inference) } catch {
                throw .maskedColumns(error.names)
            }
            // Only a writer that has begun to infer columns takes declarations.
            writer.declare(declaredTypes)
            _ = try SliceInput(samples, by: writer, masking, DerivationLimits())
            guard try await maybeResolve() else { return writer.schema }
        }
    }

    /// The format of the schema that a sampled value names; nil if none names any. Call `columns(sampling:)` first.
    ///
    /// - Throws: `.unknownFormat` if values name schemas, and none of those can be read.
    package func format(of samples: [InputBatches]) throws(DerivationFault) -> SchemaFormat? {
        let view = masking.view
        let reader = MaskedTopic(topic, fields: [], learnedMasks: [])
        var tried: Set<SchemaTag> = []
        for sample in samples {
            for tag in try sample.schemaTags().reversed() where tried.insert(tag).inserted {
                let schema = reader.using(view.registry, in: view.scope) {
                    try? reader.schema(tagged: tag, of: .value, in: view.scope, view.registry)
                }
                if let schema { return schema.version.definition.format }
            }
        }
        guard tried.isEmpty else { throw .unknownFormat }
        return nil
    }

    /// Refuses a query that would stop at an inexact value of a lookup or a sampled record. Call `columns(sampling:)`
    /// first.
    package func requireExactValues(of samples: [InputBatches], in plan: DerivationPlan) throws(DerivationFault) {
        if let fault = ExactnessNeeds.unmet(inLookupsOf: plan) { throw fault }
        let needs = ExactnessNeeds(of: plan)
        guard !needs.isEmpty else { return }
        let input = try SliceInput(samples, by: writer(of: plan.writtenColumns), masking, DerivationLimits())
        if let (_, outgrowth) = needs.firstUnmet(in: input) { throw .outgrown(outgrowth) }
    }

    func writer(of columns: IcebergSchema?, widens: Bool = false) -> StreamWriter {
        let writer = StreamWriter(
            topic: topic, maskedFields: maskedFields, home: home, columns: columns, widens: widens)
        writer.declare(declaredTypes)
        return writer
    }

    /// A producer registers its schema first, so afterwards the schemas of all fetched records are at hand.
    func refresh() async throws(DerivationFault) {
        do { try await masking.refresh() } catch { throw .registry("\(error)") }
    }

    /// Asks a broker about the schema ids that were met for the first time. The caller then reads its records again.
    func maybeResolve() async throws(DerivationFault) -> Bool {
        guard masking.hasQuestions else { return false }
        do { try await masking.resolve() } catch { throw .registry("\(error)") }
        return true
    }
}
