// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry
internal import Text

extension Route {
    private static let pageKeyCount = 500

    /// For links and imports. Confluent's API has no such routes: it takes a request for each key, and loses its time.
    static let keyTransfer = [
        Route("GET /dek-registry/v1/export", "ListDeks", exportKeys),
        Route("POST /dek-registry/v1/import", "ImportKeys", importKeys),
    ]

    /// One page of the keys that the client may get, or none if the topic is still at the position `unlessAt`. The
    /// answer's `next` goes into `after`.
    private static func exportKeys(_ call: RegistryCall) async throws -> Reply {
        let keys = try await call.keys()
        let position: JSONValue = ["position": JSONValue(keys.position.rawValue)]
        guard !keys.isEmpty, call["unlessAt"] != "\(keys.position.rawValue)" else { return .json(position) }
        let after = try RegistryCall.reading { () throws(ParseError) in
            try call["after"].map { text throws(ParseError) in try DataEncryptionKey.ID(JSONValue(parsing: text)) }
        }
        let mayGet = call.access.kekFilter(keys, try await call.image())
        var page = KeySet()
        func answer(endingAt id: DataEncryptionKey.ID) -> Reply {
            .json(position.adding(page.json).adding(["next": id.json]))
        }
        for kek in keys.keks where kek.name >= after?.series.kek ?? "" && mayGet(kek.name) {
            if kek.name != after?.series.kek { page.keks.append(kek) }
            guard page.count < pageKeyCount else {
                return answer(endingAt: .init(.init(kek: kek.name, subject: ""), version: 0))
            }
            for dek in keys.deks(of: kek.name, from: after)
            where dek.id != after && call.access.mayGetDEKs(of: dek.subject) {
                page.deks.append(dek)
                guard page.count < pageKeyCount else { return answer(endingAt: dek.id) }
            }
        }
        return .json(position.adding(page.json))
    }

    private static func importKeys(_ call: RegistryCall) async throws -> Reply {
        let body = try await call.body()
        let keys = try RegistryCall.reading { () throws(ParseError) in try KeySet(body) }
        guard keys.count <= 2 * pageKeyCount else {
            throw RegistryRefusal.invalidKey("one request imports at most \(2 * pageKeyCount) keys.")
        }
        // An import can do what creating, changing and soft-deleting can, and it chooses the versions of DEKs.
        for name in Set(keys.keks.map(\.name) + keys.deks.map(\.id.series.kek)).sorted() {
            for operation in [AccessOperation.create, .alterConfigs, .delete] {
                try call.access.require(operation, kek: name)
            }
        }
        for subject in Set(keys.deks.map(\.subject)).sorted() { try call.access.require(.write, subject) }
        let merge = try await call.changeKeys { image, storage throws(RegistryRefusal) in
            for dek in keys.deks where image.dek(dek.id)?.isDeleted ?? false != dek.isDeleted {
                try call.access.require(.delete, dek.subject)
            }
            let change = image.merge(
                keys, awaitsSnapshots: storage.awaitsSnapshots,
                keepingDeletionsOf: call.flag("keepDeletions") ? storage.registry : nil,
                rewrapObstacle: call.access.rewrapObstacle)
            return call.flag("dryRun") ? KeyChange([], answer: change.answer) : change
        }
        if !call.flag("dryRun") {
            let image = try await call.keys()
            let series = Set(keys.deks.map { image.storedID(of: $0.id).series })
            try await call.service.keyBackup.waitUntilSaved(image.unsaved.filter { series.contains($0.id.series) })
        }
        return .json(merge.json)
    }
}
