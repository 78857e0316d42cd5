// SPDX-License-Identifier: Apache-2.0

import HTTPCalls
import HTTPRouting
import Iceberg
import LakeFiles
import Primitives
import Testing
import Text
import Transport

/// A REST catalog of one table. `make lakehouse` tries Iceberg's own implementation.
private actor Catalog {
    /// The request whose answer is lost, after it has had its effect.
    var failingIndex: Int?
    var token = "first"
    var keepsFieldIDs = true
    private(set) var requests: [String] = []
    private(set) var table: [String: JSONValue]?
    private(set) var snapshots: [JSONValue] = []
    private var schemas: [JSONValue] = []
    private var hasNamespace = false
    /// As in Polaris: where the namespace lies unless it is told, and whether it may be told.
    var location = "", takesLocation = true
    /// An action that it accepts, and does not perform.
    var ignoredAction = ""

    func set(_ change: @Sendable (isolated Catalog) -> Void) { change(self) }

    func addForeignSnapshot() {
        snapshots.append(["snapshot-id": 7, "timestamp-ms": 0, "manifest-list": "s3://lake/snap-7-1-a.avro"])
    }

    func answer(_ request: HTTPRequest) -> HTTPResponse {
        requests.append("\(request.method) \(request.path)?\(request.query)")
        let (status, body) = perform(request)
        return HTTPResponse(status: requests.count - 1 == failingIndex ? 500 : status, text: body.text)
    }

    private func perform(_ request: HTTPRequest) -> (Int, JSONValue) {
        if request.path == "/v1/oauth/tokens" {
            let isKnown = String(decoding: request.body, as: UTF8.self).contains("client_id=id&client_secret=a%3Ab&")
            return isKnown
                ? (200, ["access_token": .string(token), "expires_in": 60]) : (400, ["error": "invalid_client"])
        }
        guard request.headers["authorization"] == "Bearer \(token)" else { return (401, [:]) }
        let body = try? JSONValue(parsing: request.body)
        switch "\(request.method) \(request.path)" {
        case "GET /v1/config": return (200, ["overrides": ["prefix": "p"], "defaults": [:]])
        case "GET /v1/p/namespaces/shop": return (hasNamespace ? 200 : 404, [:])
        case "POST /v1/p/namespaces":
            if let given = body?["properties"]?["location"]?.stringValue {
                guard takesLocation else { return (400, [:]) }
                location = given
            }
            hasNamespace = true
        case "POST /v1/p/namespaces/shop/tables":
            guard body?["location"]?.stringValue?.hasPrefix(location) == true else {
                return (403, ["error": ["message": "Invalid locations"]])
            }
            return (hasNamespace ? 200 : 404, ["metadata": ["table-uuid": "u"]])
        case "DELETE /v1/p/namespaces/shop/tables/orders": (table, snapshots, schemas) = (nil, [], [])
        case "POST /v1/p/namespaces/shop/tables/orders":
            guard case .array(let updates) = body?["updates"] else { return (400, [:]) }
            for update in updates { apply(update) }
            fallthrough
        default:
            guard let table else { return (404, [:]) }
            let lists: JSONValue = ["snapshots": .array(snapshots), "schemas": .array(schemas)]
            return (200, ["metadata": JSONValue(sorting: table) { $0 }.adding(lists)])
        }
        return (200, [:])
    }

    private func apply(_ update: JSONValue) {
        let properties = table?["properties"] ?? [:]
        switch update["action"]?.stringValue {
        case ignoredAction: break
        case "assign-uuid": table = ["table-uuid": "u"]
        case "set-properties": table?["properties"] = properties.adding(update["updates"] ?? [:])
        case "remove-properties": table?["properties"] = ["myelin.location": properties["myelin.location"] ?? .null]
        case "remove-snapshot-ref": table?["current-snapshot-id"] = nil
        case "set-current-schema": table?["current-schema-id"] = update["schema-id"]
        case "set-snapshot-ref": table?["current-snapshot-id"] = update["snapshot-id"]
        case "add-schema": schemas.append(keepsFieldIDs ? update["schema"] ?? .null : ["schema-id": 0])
        case "add-snapshot":
            snapshots.append(update["snapshot"] ?? .null)
            table?["last-sequence-number"] = update["snapshot"]?["sequence-number"]
        case "remove-snapshots": snapshots.removeAll { [$0["snapshot-id"] ?? .null] == update["snapshot-ids"] }
        default: break
        }
    }
}

@Suite("A company's own catalog")
struct OutsideCatalogTests {
    private func withCatalog(
        credential: String = "id:a:b", _ body: (Catalog, RESTCatalog) async throws -> Void
    ) async throws {
        let catalog = Catalog()
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { await catalog.answer($0) }
        var client = HTTPClient()
        client.retries = false
        let login = RESTCatalog.Login.client(credential: credential, scope: "catalog", tokenURL: nil)
        try await body(
            catalog,
            RESTCatalog(url: "http://\(listener.address)/v1/", warehouse: "a b", login: login, client: client))
        await listener.shutDown()
    }

    @Test("whichever answer is lost, the next attempt leaves each snapshot there once", arguments: 0..<9)
    func losesAnswer(index: Int) async throws {
        try await withCatalog { catalog, outside in
            var (lake, failureCount) = (TestLake(), 0)
            await catalog.set { $0.failingIndex = index }
            for _ in 0..<2 {
                try await lake.append([1])
                if await outside.failure(toPublish: lake) != nil { failureCount += 1 }
                lake.now = lake.now.advanced(byMilliseconds: 2_000)
                if failureCount > 0 { #expect(await outside.failure(toPublish: lake) == nil) }
            }
            #expect(failureCount == 1)
            #expect(await catalog.snapshots == lake.table.metadata.snapshots.map(\.json))
        }
    }

    @Test("it follows an erasure, a restore and a rebuild, with a token that changes")
    func follows() async throws {
        try await withCatalog { catalog, outside in
            var lake = TestLake()
            try await lake.append([1])
            var restored = lake
            try await lake.append([2])
            #expect(await outside.failure(toPublish: lake) == nil)
            #expect(await catalog.requests.contains("GET /v1/config?warehouse=a%20b"))
            await catalog.set { $0.token = "second" }
            try await lake.commit(TableChange(forgetsHistory: true))
            #expect(await outside.failure(toPublish: lake) == nil)
            #expect(await catalog.snapshots.count == 1)

            #expect(await outside.failure(toPublish: restored)?.contains("has a later version") == true)
            restored.now = lake.now
            try await restored.commit()
            #expect(await outside.failure(toPublish: restored) == nil)
            #expect(
                await catalog.snapshots.map { $0["snapshot-id"] }
                    == restored.table.metadata.snapshots.map { JSONValue($0.id) })

            var rebuilt = TestLake(folder: "live/shop/orders-2")
            rebuilt.now = restored.now
            try await rebuilt.commit()
            #expect(await outside.failure(toPublish: rebuilt) == nil)
            try await outside.drop(lake.place, at: rebuilt.now)
            #expect(await catalog.snapshots == rebuilt.table.metadata.snapshots.map(\.json))
            try await outside.drop(rebuilt.place, at: rebuilt.now)
            #expect(await catalog.table == nil)
            #expect(await catalog.requests.allSatisfy { !$0.hasPrefix("DELETE") || $0.hasSuffix("Requested=false") })
        }
    }

    @Test("a withheld table cannot be read and is not dropped, and a worker that was paused does not bring it back")
    func withholds() async throws {
        try await withCatalog { catalog, outside in
            var lake = TestLake()
            try await lake.append([1])
            try await lake.append([2])
            #expect(await outside.failure(toPublish: lake) == nil)
            try await outside.withhold(TestLake(folder: "test/shop/orders-2").place, at: lake.now)
            #expect(await catalog.snapshots.count == 2)
            let paused = lake
            lake.now = lake.now.advanced(byMilliseconds: 1)
            for _ in 0..<2 { try await outside.withhold(lake.place, at: lake.now) }
            #expect(await outside.failure(toPublish: paused)?.contains("has a later version") == true)
            let stops = await catalog.snapshots
            #expect(stops.map { $0["manifest-list"]?.stringValue?.contains("withheld") } == [true])
            #expect(await catalog.table?["current-snapshot-id"] == stops.first?["snapshot-id"])

            // The mask is withdrawn, so the same version returns.
            #expect(await outside.failure(toPublish: lake) == nil)
            try await lake.append([3])
            #expect(await outside.failure(toPublish: lake) == nil)
            #expect(await catalog.snapshots.map { $0["sequence-number"] } == [4, 5])
            #expect(await catalog.requests.allSatisfy { !$0.hasPrefix("DELETE") })

            await catalog.set { $0.ignoredAction = "remove-snapshots" }
            await #expect(throws: CatalogFault.self) { try await outside.withhold(lake.place, at: lake.now) }
        }
    }

    @Test(
        "a new namespace lies above its tables, or the refusal names the location",
        arguments: [("s3://elsewhere/", true, true), ("", false, true), ("s3://elsewhere/", false, false)])
    func locatesNamespace(standard: String, takesLocation: Bool, succeeds: Bool) async throws {
        try await withCatalog { catalog, outside in
            var lake = TestLake()
            try await lake.commit()
            await catalog.set { $0.location = standard }
            await catalog.set { $0.takesLocation = takesLocation }
            let fault = await outside.fault(inPublishing: lake)
            #expect(succeeds ? fault == nil : (fault as? CatalogFault)?.refusal == .location)
        }
    }

    @Test("S3 Tables and Glue's REST endpoint are refused without a request")
    func unusable() async {
        func refusal(_ url: String?, _ warehouse: String? = nil, isGlue: Bool = false) async -> CatalogRefusal? {
            let catalog = UnusableCatalog(url: url, warehouse: warehouse, isGlue: isGlue)
            return (await catalog?.fault(inPublishing: TestLake()) as? CatalogFault)?.refusal
        }
        #expect(await refusal("https://s3tables.eu-west-1.amazonaws.invalid/iceberg") == .s3Tables)
        #expect(await refusal(nil, "123456789012:s3tablescatalog/lake", isGlue: true) == .s3Tables)
        #expect(await refusal("https://glue.eu-west-1.amazonaws.invalid/iceberg") == .glueByREST)
        #expect(await refusal("https://glue.eu-west-1.amazonaws.invalid", isGlue: true) == nil)
        #expect(await refusal("https://glue.company.invalid") == nil)
    }

    @Test("another's table, another writer, changed field ids and a wrong secret are reported")
    func refuses() async throws {
        var (lake, other) = (TestLake(), TestLake(folder: "test/shop/orders-2"))
        try await lake.commit()
        try await other.commit()
        try await withCatalog { catalog, outside in
            #expect(await outside.failure(toPublish: lake) == nil)
            #expect(await outside.failure(toPublish: other)?.contains("has another table") == true)
            await catalog.addForeignSnapshot()
            #expect(await outside.failure(toPublish: lake)?.contains("Another writer") == true)
        }
        try await withCatalog { catalog, outside in
            await catalog.set { $0.keepsFieldIDs = false }
            #expect(await outside.failure(toPublish: lake)?.hasSuffix("otherwise than it was sent.") == true)
        }
        try await withCatalog(credential: "id:wrong") { _, outside in
            #expect(await outside.failure(toPublish: lake)?.hasSuffix("status 400: \"invalid_client\"") == true)
        }
    }
}

extension TestLake {
    var place: CatalogPlace {
        CatalogPlace(namespace: "shop", name: "orders", folder: table.metadata.location, seenAt: now)
    }
}

extension OutsideCatalog {
    func fault(inPublishing lake: TestLake) async -> (any Error)? {
        do {
            try await publish(lake.table.metadata, storedAt: lake.table.metadataPath, to: lake.place, at: lake.now)
        } catch { return error }
        return nil
    }

    func failure(toPublish lake: TestLake) async -> String? { await fault(inPublishing: lake).map { "\($0)" } }
}
