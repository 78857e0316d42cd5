// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
public import ClusterSecurity
internal import HTTPRouting
internal import MyelinClient
internal import Primitives
public import SchemaRegistry
internal import Synchronization
internal import Text
public import Transport
package import WireProtocol

/// The schema registry of one broker: the REST API of Confluent's registry over the topics `_schemas` and
/// `_encryption_keys`.
public final class RegistryService: Sendable {
    let host: any RegistryHost
    let log: RegistryLog<RegistryImage>
    let keys: RegistryLog<KeyImage>
    let keyBackup: KeyBackup
    let version: String
    let listenerURL = Mutex("")
    private let client: MyelinClient
    private let admin: AdminClient

    /// Connects to nothing yet.
    ///
    /// - Parameters:
    ///   - rpc: The broker's own RPC port, through which the registry reads and writes as a client.
    ///   - version: Of the program.
    ///   - report: Gets a sentence for the broker's log, to follow the words "the schema registry".
    package init(
        host: any RegistryHost, rpc: NetworkAddress, hello: Hello, credentials: RPCCredentials, version: String,
        report: @escaping @Sendable (String) -> Void
    ) throws {
        self.host = host
        self.version = version
        client = try MyelinClient(
            bootstrap: "\(rpc)", clientID: "myelin-registry", createsTopics: false, hello: hello,
            credentials: credentials)
        admin = try AdminClient(address: "\(rpc)", hello: hello, deadlineMilliseconds: 5_000, credentials: credentials)
        log = RegistryLog(host: host, client: client, admin: admin, report: report)
        keys = RegistryLog(host: host, client: client, admin: admin, report: report)
        keyBackup = KeyBackup(of: keys, host: host, admin: admin, report: report)
    }

    /// Begins to read the topics that exist; requests wait until they are read.
    public func start() async {
        await log.start()
        await keys.start()
        keyBackup.start()
    }

    public func close() async {
        keyBackup.close()
        await log.close()
        await keys.close()
        await client.close()
        await admin.close()
    }

    public var image: RegistryImage? { log.image }
    public var generation: Int { log.generation }
    /// Empty where the broker serves no HTTP port for the registry.
    public var url: String { listenerURL.withLock { $0 } }

    public func latestImage() async throws -> RegistryImage { try await log.latestImage(until: .now + .seconds(5)) }

    /// Answers a request of a client that has proved its identity already.
    public func answer(_ request: HTTPRequest, from client: ClientIdentity) async -> HTTPResponse {
        let type = MediaType.answering(request)
        do {
            switch try await reply(to: request, from: client) {
            case .json(let json): return HTTPResponse(status: 200, contentType: type, body: Array(json.text.utf8))
            case .text(let text): return HTTPResponse(status: 200, contentType: type, body: Array(text.utf8))
            case .noContent: return HTTPResponse(status: 204, contentType: "", body: [])
            }
        } catch {
            return HTTPResponse(error as? RegistryRefusal ?? RegistryRefusal(code: 500, "\(error)"), as: type)
        }
    }

    private func reply(to request: HTTPRequest, from client: ClientIdentity) async throws -> Reply {
        var path = try request.path.split(separator: "/").map(Self.decoded)
        var context: ContextName?
        if path.count > 2, path[0] == "contexts" {
            context = ContextName(path[1])
            path.removeFirst(2)
        }
        let (route, parameters) = try await Self.route(request.method == "HEAD" ? "GET" : request.method, path)
        try MediaType.check(request)
        let query = try request.query.split(separator: "&").map { pair in
            let parts = pair.replacing("+", with: " ").split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            return (name: try Self.decoded(parts[0]), value: try Self.decoded(parts.count > 1 ? parts[1] : ""))
        }
        let call = RegistryCall(
            service: self, access: SubjectAccess(client: client, rules: try await host.accessRules()),
            masks: try await host.maskedFields(), action: route.action, pathContext: context, parameters: parameters,
            query: query, bodyBytes: request.body)
        do {
            return try await route.answer(call)
        } catch let refusal as RegistryRefusal where refusal.status == 403 {
            var resources = parameters["subject"] == nil ? [] : ["subject:\(call.namedSubject)"]
            if let kek = parameters["kek"] { resources.append("key:\(kek)") }
            await host.audit(route.action, by: client, on: resources, .denied, detail: "")
            throw refusal
        }
    }

    private static func route(
        _ method: String, _ path: [String]
    ) async throws(RegistryRefusal) -> (route: Route, parameters: [Substring: String]) {
        do throws(RouteMiss) {
            return try await Route.table.match(method, path)
        } catch {
            switch error {
            case .unknownPath: throw RegistryRefusal(code: 404, "HTTP 404 Not Found")
            case .wrongMethod: throw RegistryRefusal(code: 405, "HTTP 405 Method Not Allowed")
            }
        }
    }

    private static func decoded(_ text: Substring) throws -> String {
        guard let decoded = String(text).percentDecoded else {
            throw RegistryRefusal(code: 400, "The path or the query is not percent-encoded UTF-8.")
        }
        return decoded
    }
}

extension HTTPResponse {
    init(_ refusal: RegistryRefusal, as type: String = MediaType.default) {
        let json: JSONValue = ["error_code": JSONValue(refusal.code), "message": .string(refusal.message)]
        self.init(status: refusal.status, contentType: type, body: Array(json.text.utf8))
    }
}
