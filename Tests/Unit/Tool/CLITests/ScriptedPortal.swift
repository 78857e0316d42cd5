// SPDX-License-Identifier: Apache-2.0

import Foundation
import HTTPRouting
import Primitives
import RecordBatch
import RecordFrames
import Synchronization
import Transport

/// A portal with one tenant, which answers over real connections and writes down what is changed.
final class ScriptedPortal: Sendable {
    struct Call: Equatable {
        /// `POST tenants`.
        let what: String
        let body: String
    }

    private static let tenant = """
        {"name": "pay", "contact": "", "costCentre": "", "createdBy": "bob@example.com",
         "createdAt": "2026-03-01T12:00:00Z"}
        """

    private static let answers = [
        "environments": """
        {"items": [{"name": "production", "hasObjectStore": true}, {"name": "test", "hasObjectStore": true}]}
        """,
        "me": """
        {"email": "ann@example.com", "name": "Ann", "isPlatformAdmin": false,
         "tenants": [{"tenant": "pay", "role": "developer"}]}
        """,
        "tenants": #"{"items": [\#(tenant)]}"#,
        "tenants/pay": tenant,
        "tenants/pay/members": """
        {"items": [{"email": "ann@example.com", "role": "developer"}, {"email": "bob@example.com", "role": "admin"}]}
        """,
        "tenants/pay/applications": """
        {"items": [{"name": "pay.drifted", "principal": "User:pay.drifted", "tenant": "pay", "environment": "production",
         "state": "ready", "createdBy": "bob@example.com", "createdAt": "2026-03-01T12:00:00Z",
         "program": "client", "keys": [], "names": []}]}
        """,
        "tenants/pay/access-rules": """
        {"applications": [{"application": "pay.drifted", "missing": ["allow read on topic a.b"], "surplus": [],
         "extra": [], "unsupported": []}]}
        """,
        "POST tenants/pay/access-rules/repair": "{}",
        "POST tenant-names/check": #"{"violations": []}"#,
        "tenants/pay/derived-topics": #"{"items": []}"#,
        "tenants/pay/alerts": #"{"items": []}"#,
        "tenants/pay/webhooks": #"{"items": []}"#,
        "products": #"{"items": []}"#,
        "use-cases": #"{"items": []}"#,
        "topics": #"{"items": []}"#,
        "topics/pay.orders": """
        {"name": "pay.orders", "tenant": "pay", "description": "Orders", "classification": "internal", "maskedFields": [],
         "owner": "pay", "contact": "", "environment": "production", "state": "ready", "access": [],
         "live": {"partitions": 6, "replicationFactor": 1, "sizeBytes": 0, "groups": [],
                  "settings": {"retention.ms": "604800000"}}}
        """,
        "requests": """
        {"items": [{"id": "aB3c", "request": "aB3c", "environment": "test", "state": "open", "topic": "pay.orders",
         "application": "shop.reports", "operation": "read", "expires": "10000-01-01T04:59:59Z", "tenant": "shop",
         "purpose": "sales", "createdBy": "cy@example.com", "createdAt": "2026-03-01T12:00:00Z", "awaitsMe": false}]}
        """,
        "tenants/newer": tenant,
        "tenants/newer/members": """
        {"items": [{"email": "ann@example.com", "role": "auditor"}, {"email": "bob@example.com", "role": "admin"}]}
        """,
        "tenants/newer/applications": #"{"items": []}"#,
        "POST tenants/pay/applications": """
        {"name": "pay.billing", "principal": "User:pay.billing", "clientConfig": {"bootstrap.servers": "b1:9092",
         "security.protocol": "SASL_SSL", "sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "pay.billing",
         "sasl.password": "opensesame", "ssl.ca.pem": "-----BEGIN CERTIFICATE-----\\nMII\\n-----END CERTIFICATE-----\\n"}}
        """,
        "POST topics/pay.orders/check": #"{"violations": []}"#,
        "POST tenants/pay/topics/check": """
        {"violations": [{"field": "partitions", "rule": "has to be at most 12", "validValue": "12", "isNegotiable": true}]}
        """,
        "POST tenants/pay/topics": #"{"request": "fJ2b"}"#,
        "PATCH topics/pay.orders": "{}",
        "groups": """
        {"items": [{"name": "pay.billing", "environment": "production", "state": "Stable", "type": "classic",
         "settings": [], "lag": 40, "lagMilliseconds": 800, "cause": "", "explanation": "",
         "seenAt": "2026-03-01T12:00:00Z",
         "members": [{"id": "m1", "clientId": "billing", "host": "h",
                      "assignment": [{"topic": "pay.orders", "partitions": [0]}]}],
         "partitions": [{"topic": "pay.orders", "partition": 0, "committed": 10, "end": 50, "lag": 40, "start": 0,
                         "lagMilliseconds": 800}]}]}
        """,
        "topics/pay.orders/partitions": """
        {"topicId": "a", "partitions": [{"partition": 0, "leaderEpoch": 0, "replicas": [1], "inSyncReplicas": [1],
         "log": {"start": 7, "end": 9, "stableEnd": 9, "sizeBytes": 70}}]}
        """,
        "POST record-batches/pay.orders": """
        {"sizeBytes": 70, "partitions": [{"partition": 0, "firstOffset": 7, "lastOffset": 7}],
         "failures": [{"records": [1], "message": "refused", "code": "INVALID_RECORD", "invalid": "it has no id"}]}
        """,
    ]

    /// Lacks the first of two records.
    static var page: [UInt8] {
        var (writer, summary) = (RecordPage.Writer(capacity: 0), RecordPage.Summary())
        let record = Record(
            offset: Offset(8), timestamp: Timestamp(0), key: nil, value: SharedBytes("two"), headers: [])
        writer.append(ShownRecord(record, of: PartitionIndex(0), format: .text))
        summary.nextOffsets = [PartitionIndex(0): Offset(9)]
        (summary.warnings, summary.hasOmissions) = (["The batch at offset 7 is damaged."], true)
        return writer.finish(with: summary)
    }

    private let changes = Mutex<[Call]>([])
    /// By which it would know a request that comes again.
    private let keys = Mutex<[String?]>([])
    /// How many changes it will say to be too busy for.
    private let busyCount: Mutex<Int>
    let url: String

    private init(port: Int, busyCount: Int) {
        url = "http://127.0.0.1:\(port)"
        self.busyCount = Mutex(busyCount)
    }

    /// All but questions.
    var calls: [Call] { changes.withLock { $0 } }
    var idempotencyKeys: [String?] { keys.withLock { $0 } }

    /// Starts one for the time of `body`.
    static func with(busyCount: Int = 0, _ body: (ScriptedPortal) async throws -> Void) async throws {
        let current = Mutex<ScriptedPortal?>(nil)
        let listener = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { request in
            current.withLock { $0 }?.answer(request) ?? HTTPResponse(status: 500, text: "")
        }
        let portal = ScriptedPortal(port: listener.address.port, busyCount: busyCount)
        current.withLock { $0 = portal }
        let result: Result<Void, any Error>
        do { result = .success(try await body(portal)) } catch { result = .failure(error) }
        await listener.shutDown()
        try result.get()
    }

    func myelin(_ arguments: [String], input: String = "") async -> ToolRun {
        await tool(arguments, environment: ["MYELIN_PORTAL": url, "MYELIN_TOKEN": "myelin_a_b"], input: input)
    }

    private func answer(_ request: HTTPRequest) -> HTTPResponse {
        let path = String(request.path.dropFirst("/api/v1/".count))
        guard request.headers["authorization"] == "Bearer myelin_a_b" else {
            return problem(401, "this needs a valid token")
        }
        let what = request.method == "GET" ? path : "\(request.method) \(path)"
        if request.method != "GET", !path.hasSuffix("/check") {
            keys.withLock { $0.append(request.headers["idempotency-key"]) }
            let isBusy = busyCount.withLock { count in
                count -= 1
                return count >= 0
            }
            if isBusy { return problem(503, "busy", headers: ["retry-after": "0"]) }
            changes.withLock { $0.append(Call(what: what, body: String(decoding: request.body, as: UTF8.self))) }
        }
        if what == "topics/pay.orders/records/frames" {
            return HTTPResponse(status: 200, contentType: RecordFrames.mediaType, body: Self.page)
        }
        guard let answer = Self.answers[what] else { return problem(404, "there is no such thing") }
        return HTTPResponse(status: 200, contentType: "application/json", body: Array(answer.utf8))
    }

    private func problem(_ status: Int, _ detail: String, headers: [String: String] = [:]) -> HTTPResponse {
        var response = HTTPResponse(
            status: status, contentType: "application/problem+json",
            body: Array(
                #"{"type": "about:blank", "title": "Refused", "status": \#(status), "detail": "\#(detail)"}"#.utf8))
        response.headers = headers
        return response
    }
}
