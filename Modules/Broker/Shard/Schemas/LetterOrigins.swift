// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import ControllerNode
internal import Metadata
internal import Primitives
internal import RecordBatch
internal import Settings

/// Makes a topic a copy of the topics that its produced dead letters name, before it stores the first of them.
///
/// - SeeAlso: docs/contributing/decisions/0047-graph-of-copies.md
struct LetterOrigins {
    let shard: BrokerShard

    /// The entries that the topic's `myelin.copy.of` lacks for a batch.
    ///
    /// - Parameter client: Only the topics that it may read count. Else any producer could tie its topic to another
    ///   team's, and so hold up that team's erasures and residency.
    func missingEntries(for batch: ValidatedBatch, in topic: String, by client: ClientIdentity?) -> [CopyOrigin] {
        let image = shard.image
        guard batch.mayHaveDeadLetters, image.supports(.headerOrigins), InternalTopic(rawValue: topic) == nil,
            var records = try? StoredRecords(batch.batch, using: shard.codecs.decompressor)
        else { return [] }
        var (origins, last) = (Set<String>(), SharedBytes.empty)
        while let record = try? records.next() {
            _ = try? record.hasHeader { name, value in
                guard value != last, OriginHeader.matches(name) else { return false }
                last = value
                let origin = String(decoding: value.array, as: UTF8.self)
                if image.topic(named: origin) != nil { origins.insert(origin) }
                return false
            }
        }
        return CopyGraph(of: image).missingEntries(forLettersOf: origins, in: topic).filter { entry in
            guard let authorizer = shard.authorizer else { return true }
            guard let client else { return false }
            return authorizer.allows(client, .read, .topic, entry.topic) || authorizer.masks(entry.topic, for: client)
        }
    }

    /// - Parameter done: Gets nil once the topic has the entries, and with them the protection of their origins.
    func declare(_ entries: [CopyOrigin], in topic: String, then done: @escaping (ProduceFailure?) -> Void) {
        let value = entries.map(\.description).joined(separator: ",")
        let change = AlterConfigs.Change(.append, name: CopyOrigin.settingName, value: value)
        shard.command(AlterConfigs([(ConfigTarget(.topic, name: topic), [change])])) { result in
            let problem = "the topic cannot get the protection of the topics that its dead letters come from"
            switch result.map(\.first) {
            case .success(.success): done(nil)
            case .success(.failure(let refusal)): done(.unprotectedLetters("\(problem): \(refusal)"))
            case .success(nil), .failure: done(.validationUndecided("\(problem) while no controller answers"))
            }
        }
    }
}
