// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry
internal import Text

extension Route {
    /// All contexts have the same KEKs, so the parameter `context` of newer clients changes nothing.
    static let keks = [
        Route("GET /dek-registry/v1/keks", "ListKeks") { call in
            let keys = try await call.keys()
            let mayGet = call.access.kekFilter(keys, try await call.image())
            let prefixes = call.values("subjectPrefix").map { SubjectPrefix($0, in: call.context) }
            let listed = keys.keks.filter { kek in
                guard call.lists(deleted: kek.isDeleted), mayGet(kek.name) else { return false }
                return prefixes.isEmpty
                    || keys.deks(of: kek.name).contains { dek in
                        prefixes.contains { $0.selects(dek.subject) } && call.access.mayGetDEKs(of: dek.subject)
                    }
            }
            return try call.page(listed) { .string($0.name) }
        },
        Route("POST /dek-registry/v1/keks", "CreateKek") { call in
            let body = try await call.keyBody()
            let kek = try RegistryCall.reading { () throws(ParseError) in try KeyEncryptionKey(body) }
            try call.access.require(.create, kek: kek.name)
            return .json(
                try await call.changeKeys { image, storage throws(RegistryRefusal) in
                    try image.create(kek, in: storage)
                }.json)
        },
        Route("GET /dek-registry/v1/keks/{kek}", "GetKek") { call in
            .json(try await call.kek(in: call.keys(), includingDeleted: call.flag("deleted")).json)
        },
        Route("PUT /dek-registry/v1/keks/{kek}", "UpdateKek") { call in
            try call.access.require(.alterConfigs, kek: call.kekName)
            let body = try await call.keyBody()
            let (properties, doc) = try RegistryCall.reading { () throws(ParseError) in
                let fields = try JSONFields(body)
                return (fields["kmsProps"] == nil ? nil : try fields.texts("kmsProps"), try fields.text("doc"))
            }
            let kek = try await call.changeKeys { image, storage throws(RegistryRefusal) in
                try image.update(kek: call.kekName, properties: properties, doc: doc, at: storage.now)
            }
            return .json(kek.json)
        },
        Route("DELETE /dek-registry/v1/keks/{kek}", "DeleteKek") { call in
            try call.access.require(.delete, kek: call.kekName)
            if call.flag("permanent") { try call.access.requirePermanentDeletion() }
            try await call.changeKeys { image, storage throws(RegistryRefusal) in
                call.flag("permanent")
                    ? try image.remove(kek: call.kekName)
                    : try image.mark(kek: call.kekName, isDeleted: true, at: storage.now)
            }
            return .noContent
        },
        Route("POST /dek-registry/v1/keks/{kek}/undelete", "UndeleteKek") { call in
            try call.access.require(.delete, kek: call.kekName)
            try await call.changeKeys { image, storage throws(RegistryRefusal) in
                try image.mark(kek: call.kekName, isDeleted: false, at: storage.now)
            }
            return .noContent
        },
        Route("POST /dek-registry/v1/keks/{kek}/test", "GetKek") { _ in
            throw RegistryRefusal.invalidKey("only a client can test a KEK, because this registry never calls a KMS.")
        },
    ]
}

extension RegistryCall {
    /// The KEK that the path names, in the path's spelling, once the client is known to be allowed to get it.
    func kek(in keys: KeyImage, includingDeleted: Bool) async throws -> KeyEncryptionKey {
        if !access.allows(.describe, kek: kekName) {
            let schemas = try await image()
            guard access.kekFilter(keys, schemas)(kekName) else { throw access.refusal(toGetKEK: kekName, keys) }
        }
        guard var kek = keys.kek(named: kekName), includingDeleted || !kek.isDeleted else {
            throw RegistryRefusal.keyNotFound(kekName)
        }
        // The previous release could not decrypt what a producer encrypts under the other spelling.
        if kek.name != kekName, !includingDeleted, try await !service.host.keyFacts().storage.isUpgraded {
            throw RegistryRefusal(
                code: RegistryRefusal.keyNotFound(kekName).code,
                "Key '\(kekName)' is called '\(kek.name)' until you run 'myelin cluster upgrade --finalize'")
        }
        kek.name = kekName
        return kek
    }
}
