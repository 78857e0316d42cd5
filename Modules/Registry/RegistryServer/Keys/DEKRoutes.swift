// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry
internal import Text

extension Route {
    static let deks = [
        Route("GET /dek-registry/v1/keks/{kek}/deks", "ListDeks") { call in
            let keys = try await call.keys()
            let kek = try await call.kek(in: keys, includingDeleted: call.flag("deleted"))
            let subjects = Set(keys.deks(of: kek.name).filter { call.lists(deleted: $0.isDeleted) }.map(\.subject))
            return try call.page(subjects.filter(call.access.mayGetDEKs).sorted()) { .string($0.rawValue) }
        },
        Route("POST /dek-registry/v1/keks/{kek}/deks", "CreateDek", createDEK),
        Route("POST /dek-registry/v1/keks/{kek}/deks/{subject}", "CreateDek", createDEK),
        Route("GET /dek-registry/v1/keks/{kek}/deks/{subject}", "GetDek", getDEK),
        Route("GET /dek-registry/v1/keks/{kek}/deks/{subject}/versions/{version}", "GetDek", getDEK),
        Route("GET /dek-registry/v1/keks/{kek}/deks/{subject}/versions", "ListDeks") { call in
            try call.page(await call.dekVersions()) { JSONValue($0.id.version) }
        },
        Route("DELETE /dek-registry/v1/keks/{kek}/deks/{subject}", "DeleteDek", deleteDEK),
        Route("DELETE /dek-registry/v1/keks/{kek}/deks/{subject}/versions/{version}", "DeleteDek", deleteDEK),
        Route("POST /dek-registry/v1/keks/{kek}/deks/{subject}/undelete", "UndeleteDek", undeleteDEK),
        Route(
            "POST /dek-registry/v1/keks/{kek}/deks/{subject}/versions/{version}/undelete", "UndeleteDek", undeleteDEK),
    ]

    private static func createDEK(_ call: RegistryCall) async throws -> Reply {
        let body = try await call.keyBody()
        let named = body["subject"]?.stringValue.map { SubjectName($0, in: call.context) }
        let subject = call.parameters["subject"] == nil ? named ?? "" : call.namedSubject
        guard !subject.isContext, named ?? subject == subject else {
            throw RegistryRefusal.invalidKey("a DEK needs a subject, which must be the same in the path and the body.")
        }
        try call.access.require(.write, subject)
        try call.access.requireDEKs(of: subject)
        let dek = try RegistryCall.reading { () throws(ParseError) in
            var dek = try DataEncryptionKey((["kekName": .string(call.kekName)] as JSONValue).adding(body))
            (dek.id.series.kek, dek.id.series.subject) = (call.kekName, subject)
            return dek
        }
        if call.flag("rewrap") { return try await rewrap(dek, call) }
        // The cluster that takes the writes would make another key of this version.
        if let topic = subject.nameStart, try await call.service.host.isMirror(topic) {
            throw RegistryRefusal.notPermitted(
                "Topic '\(topic)' takes no writes in this cluster. Use the registry of the cluster that does.")
        }
        let series = dek.id.series
        let origins = try await call.originSeries(of: series)
        let failoverLink = try await call.service.host.failoverLink(of: subject.nameStart)
        let rotates = try await call.image().keyNeeds(of: subject).contains { $0.series == series && $0.rotates }
        let (created, isFirst) = try await call.changeKeys { image, storage throws(RegistryRefusal) in
            // The copy's own key would hide the one that its records need.
            if let origin = image.holders(of: series, among: origins).first {
                throw .keyConflict("Subject '\(subject)' belongs to a copy, and has the DEKs of '\(origin.subject)'")
            }
            let isFirst = image.versions(of: series).isEmpty
            if isFirst { try call.access.requireUse(ofKEK: series.kek, for: subject) }
            if isFirst, !rotates, let failoverLink {
                throw .notPermitted(
                    "Subject '\(subject)' has no DEK here, and the source of link '\(failoverLink)' may have made "
                        + "one before the failover. Import it with 'myelin schema import REGISTRY_URL --only-keys', "
                        + "or add encrypt.dek.expiry.days to the rule. Deleting the link ends this refusal.")
            }
            let change = try image.create(dek, in: storage, hasFailedOver: failoverLink != nil)
            return KeyChange(change.records, answer: (change.answer, isFirst))
        }
        try await call.service.keyBackup.waitUntilSaved([created])
        // A rule without rotation puts no version into its records, so its producer must not get a distant one. After
        // this refusal a producer asks again: for the latest version if it rotates, and otherwise for version 1.
        guard !isFirst || created.id.version == dek.id.version else {
            throw RegistryRefusal.keyConflict("The first DEK after a failover has version \(created.id.version)")
        }
        return call.reply(with: created)
    }

    private static func rewrap(_ dek: DataEncryptionKey, _ call: RegistryCall) async throws -> Reply {
        if let obstacle = call.access.rewrapObstacle { throw RegistryRefusal.denied(obstacle) }
        let rewrapped = try await call.changeKeys(as: "RewrapDek") { image, storage throws(RegistryRefusal) in
            try image.rewrap(dek, in: storage)
        }
        // The operator may destroy the former key in the KMS next, and a restore must not depend on that.
        try await call.service.keyBackup.waitUntilSaved([rewrapped])
        return call.reply(with: rewrapped)
    }

    /// Without a version it is the first, which is the only one that rules without rotation use.
    private static func getDEK(_ call: RegistryCall) async throws -> Reply {
        let version = try call.dekVersion() ?? 1
        let all = try await call.dekVersions().filter {
            [$0.id.version, DataEncryptionKey.latestVersion].contains(version)
        }
        guard var dek = all.last else { throw RegistryRefusal.keyNotFound(call.namedSubject.rawValue) }
        // Only consumers and links ask for deleted keys, and they encrypt nothing.
        do { if !call.flag("deleted") { try await call.service.keyBackup.waitUntilSaved([dek]) } } catch {
            // Producers go on with the previous version.
            guard let saved = all.last(where: { !$0.isUnsaved }) else { throw error }
            dek = saved
        }
        dek.id.series.subject = call.namedSubject
        return call.reply(with: dek)
    }

    private static func deleteDEK(_ call: RegistryCall) async throws -> Reply {
        let (series, version) = (try call.dekSeries(), try call.dekVersion())
        try call.access.require(.delete, series.subject)
        if call.flag("permanent") { try call.access.requirePermanentDeletion() }
        try await call.changeKeys { image, storage throws(RegistryRefusal) in
            call.flag("permanent")
                ? try image.remove(series, version: version)
                : try image.mark(series, version: version, isDeleted: true, at: storage.now)
        }
        return .noContent
    }

    private static func undeleteDEK(_ call: RegistryCall) async throws -> Reply {
        let (series, version) = (try call.dekSeries(), try call.dekVersion())
        try call.access.require(.delete, series.subject)
        try await call.changeKeys { image, storage throws(RegistryRefusal) in
            try image.mark(series, version: version, isDeleted: false, at: storage.now)
        }
        return .noContent
    }
}

extension RegistryCall {
    /// With the KEK's name as the path spells it.
    fileprivate func reply(with dek: DataEncryptionKey) -> Reply {
        var dek = dek
        dek.id.series.kek = kekName
        return .json(dek.json)
    }

    fileprivate func dekSeries() throws(RegistryRefusal) -> DataEncryptionKey.Series {
        let query = JSONValue(omittingEmpty: ["algorithm": self["algorithm"].map(JSONValue.string)])
        let algorithm: DataEncryptionKey.Algorithm? = try Self.reading { () throws(ParseError) in
            try JSONFields(query).choice("algorithm")
        }
        return DataEncryptionKey.Series(kek: kekName, subject: namedSubject, algorithm: algorithm ?? .aes256GCM)
    }

    /// nil if the path has none.
    fileprivate func dekVersion() throws(RegistryRefusal) -> Int32? {
        parameters["version"] == nil ? nil : try versionNumber()
    }

    /// The versions that the request is about, once the client is known to be allowed to get them. A copy without DEKs
    /// of its own has those of its origin.
    fileprivate func dekVersions() async throws -> [DataEncryptionKey] {
        let series = try dekSeries()
        try access.requireDEKs(of: series.subject)
        let keys = try await keys()
        guard keys.kek(named: series.kek) != nil else { throw RegistryRefusal.keyNotFound(series.kek) }
        // A transfer must not store an origin's DEK under the copy's name, where it would hide the later versions. Only
        // consumers ask for deleted keys: a producer of a derived topic needs a DEK of its own.
        let origins = flag("own") ? [] : try await originSeries(of: series, includingDerived: flag("deleted"))
        let holders = keys.holders(of: series, among: origins)
        guard holders.count <= 1 else {
            let subjects = holders.prefix(10).map { "'\($0.subject)'" }.joined(separator: ", ")
            throw RegistryRefusal.invalidKey(
                "subject '\(series.subject)' belongs to a copy of several topics with DEKs of their own: \(subjects). "
                    + "Deserialize each record under the name of the topic that it came from.")
        }
        // Any client can call its own topic a copy of another one, so that gives it no right.
        if let origin = holders.first { try access.requireDEKs(of: origin.subject) }
        return keys.versions(of: holders.first ?? series).filter { lists(deleted: $0.isDeleted) }
    }

    /// The same series in each topic whose records the subject's topic holds.
    fileprivate func originSeries(of series: DataEncryptionKey.Series, includingDerived: Bool = false) async throws
        -> [DataEncryptionKey.Series]
    {
        guard let topic = series.subject.nameStart else { return [] }
        let schemas = includingDerived ? try await image() : RegistryImage()
        return try await service.host.keyFacts().origins(topic, schemas.keyNeeds.passesCiphertext).map {
            .init(kek: series.kek, subject: series.subject.renamed(after: $0), algorithm: series.algorithm)
        }
    }
}

extension KeyImage {
    /// Those of a copy's origins whose DEKs it has; none if it has its own.
    fileprivate func holders(
        of series: DataEncryptionKey.Series, among origins: [DataEncryptionKey.Series]
    ) -> [DataEncryptionKey.Series] {
        origins.isEmpty || !versions(of: series).isEmpty ? [] : origins.filter { !versions(of: $0).isEmpty }
    }
}
