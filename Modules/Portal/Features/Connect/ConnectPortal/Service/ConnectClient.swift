// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import FoundationEssentials
internal import HTTPCalls
internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text
internal import Transport

/// Calls the REST API of one Kafka Connect worker. It throws only `WorkerFault` and `CancellationError`.
struct ConnectClient: Sendable {
    /// Enough for the settings and stack traces of all connectors of a worker.
    private static let answerByteCountMax = 8 << 20
    private static let messageLengthMax = 1_000
    /// Each change starts a rebalance, during which Connect refuses the next one.
    private static let attemptCountMax = 8
    private static let pause = Duration.milliseconds(500)

    private let worker: ConnectWorker
    private let clock: PortalClock
    private var http: HTTPClient
    /// Those that the worker's answers may quote.
    private(set) var secrets = ConnectorSecrets()

    /// - Parameter deadline: Of each call.
    init(_ worker: ConnectWorker, clock: PortalClock, within deadline: Deadline = .workerChange) throws {
        self.worker = worker
        self.clock = clock
        var tls = TLSSettings()
        tls.inline.trust = worker.ca
        do {
            http = HTTPClient(tls: worker.ca == nil ? nil : try TLSContext(tls))
        } catch {
            throw WorkerFault.unreachable("its CA certificates cannot be used: \(error)")
        }
        http.milliseconds = clock.milliseconds(of: deadline)
        http.bodyByteCountMax = Self.answerByteCountMax
        http.retries = false
        // A guarded client uses no proxy, which would see the secrets.
        http.allows = { _ in true }
    }

    func hiding(_ secrets: ConnectorSecrets) -> ConnectClient {
        var client = self
        client.secrets = secrets
        return client
    }

    // MARK: Plug-ins

    /// Sorted by class.
    func plugins() async throws -> [ConnectorPlugin] {
        var seen: Set<String> = []
        return try await read([ConnectAnswer.Plugin].self, "GET", "connector-plugins").compactMap { plugin in
            // A worker may have several versions of a plug-in.
            guard let type = Connector.Direction(rawValue: plugin.type), seen.insert(plugin.class).inserted else {
                return nil
            }
            return ConnectorPlugin(className: plugin.class, type: type, version: plugin.version)
        }.sorted { $0.className < $1.className }
    }

    /// The answer is not scrubbed, because only it tells which settings are secrets.
    func validate(_ config: [String: String], with plugin: ConnectorPlugin) async throws -> ConnectAnswer.Validation {
        try await read(
            ConnectAnswer.Validation.self, "PUT", "connector-plugins/\(plugin.className.formEncoded)/config/validate",
            body: JSONValue(sorting: config, JSONValue.string))
    }

    /// Whether the worker runs its sources in transactions. Only an error of a validation tells that.
    func isExactlyOnce(for source: Connector) async throws -> Bool {
        let setting = "exactly.once.support"
        let config = [ConnectorPolicy.classSetting: source.className, "name": source.name, setting: "required"]
        let answer = try await validate(config, with: ConnectorPlugin(className: source.className, type: .source))
        guard let outcome = answer.configs.compactMap(\.value).first(where: { $0.name == setting }) else {
            return false
        }
        return outcome.errors?.contains { $0?.contains("does not have exactly-once source support") == true } != true
    }

    // MARK: Reading connectors

    /// All connectors of the worker, sorted by name.
    ///
    /// - Parameter known: Their rows, which tell the settings that are secrets.
    func reports(of known: [Connector]) async throws -> [ConnectorReport] {
        try await read([String: ConnectAnswer.Expansion].self, "GET", "connectors?expand=status&expand=info")
            .map { name, answer in
                ConnectorReport(name, answer, secretNames: known.first { $0.name == name }?.secretNames ?? [])
            }.sorted { $0.name < $1.name }
    }

    /// The worker's copy of a connector's settings, with their secrets; nil if it has no such connector.
    func config(of name: String) async throws -> [String: String]? {
        do {
            return try await read([String: String?].self, "GET", path(name, "/config")).compactMapValues(\.self)
        } catch WorkerFault.refused(status: 404, _) {
            return nil
        }
    }

    /// Of the connector itself, whatever its tasks do.
    func state(of name: String) async throws -> ConnectorState {
        try await read(ConnectAnswer.Status.self, "GET", path(name, "/status")).connector.knownState
    }

    /// The topics that a connector has used, sorted.
    func topics(of name: String) async throws -> [String] {
        try await read([String: [String: [String]]].self, "GET", path(name, "/topics"))[name]?["topics"]?.sorted() ?? []
    }

    func offsets(of name: String) async throws -> ConnectorOffsets {
        let body = try await call("GET", path(name, "/offsets"))
        guard case .array(let entries)? = try? JSONValue(parsing: body)["offsets"] else { throw Self.strangeAnswer }
        func texts(_ object: JSONValue?) -> [String: String] {
            guard case .object(let members)? = object else { return [:] }
            return Dictionary(members.map { ($0.name, secrets.scrubbed($0.value.stringValue ?? $0.value.text)) }) { $1 }
        }
        return ConnectorOffsets(
            offsets: entries.map { .init(partition: texts($0["partition"]), offset: texts($0["offset"])) })
    }

    /// Those in the connector's own topic and in the worker's count alike.
    func hasOffsets(_ name: String) async throws -> Bool {
        try await offsets(of: name).offsets.contains { !$0.offset.isEmpty }
    }

    // MARK: Changing connectors

    /// Creates a running connector, or replaces the settings of one, which stays paused or stopped if it is.
    func put(_ config: [String: String], as name: String) async throws {
        try await call("PUT", path(name, "/config"), body: JSONValue(sorting: config, JSONValue.string))
    }

    /// Needs Connect 3.7.
    func createStopped(_ config: [String: String], as name: String) async throws {
        let config = JSONValue(sorting: config, JSONValue.string)
        try await call(
            "POST", "connectors", body: ["name": .string(name), "config": config, "initial_state": "STOPPED"])
    }

    func perform(_ action: ConnectorAction, on name: String) async throws {
        if action == .restart {
            try await call("POST", path(name, "/restart?includeTasks=true"))
        } else {
            try await call("PUT", path(name, "/\(action.rawValue)"))
        }
    }

    func restartFailed(_ name: String) async throws {
        try await call("POST", path(name, "/restart?includeTasks=true&onlyFailed=true"))
    }

    /// For a stopped connector. Connect answers 500 until the tasks of a sink have left their group.
    func resetOffsets(of name: String) async throws {
        try await call("DELETE", path(name, "/offsets"), repeatingAfter: [409, 500])
    }

    /// Succeeds also if there is no such connector.
    func delete(_ name: String) async throws {
        do {
            try await call("DELETE", path(name))
        } catch WorkerFault.refused(status: 404, _) {
            return
        }
    }

    // MARK: Calls

    private static let strangeAnswer = WorkerFault.unreachable("its address does not answer as Kafka Connect does")

    private func path(_ name: String, _ rest: String = "") -> String { "connectors/\(name.formEncoded)\(rest)" }

    private func read<Answer: Decodable>(_: Answer.Type, _ method: String, _ path: String, body: JSONValue? = nil)
        async throws -> Answer
    {
        let json = Data(try await call(method, path, body: body))
        // The decoder's error may quote a secret.
        guard let answer = try? JSONDecoder().decode(Answer.self, from: json) else { throw Self.strangeAnswer }
        return answer
    }

    @discardableResult
    private func call(_ method: String, _ path: String, body: JSONValue? = nil, repeatingAfter passing: [Int] = [409])
        async throws -> [UInt8]
    {
        let end = clock.uptime + .milliseconds(http.milliseconds)
        var answer = try await send(method, path, body: body)
        for _ in 1..<Self.attemptCountMax where passing.contains(answer.status) && clock.uptime < end {
            try await clock.sleep(for: Self.pause)
            answer = try await send(method, path, body: body)
        }
        if (200..<300).contains(answer.status) { return answer.body }
        guard answer.status != 401, let message = try? JSONValue(parsing: answer.body)["message"] else {
            let isLogin = [401, 403].contains(answer.status)
            throw WorkerFault.unreachable(
                isLogin ? "it refuses the portal's login" : "its address answers with status \(answer.status)")
        }
        let text = secrets.scrubbed(message.stringValue ?? "").split(whereSeparator: \.isNewline).joined(separator: " ")
        throw WorkerFault.refused(status: answer.status, String(text.prefix(Self.messageLengthMax)))
    }

    private func send(_ method: String, _ path: String, body: JSONValue?) async throws -> HTTPResponse {
        guard let location = HTTPLocation("\(worker.url)/\(path)") else {
            throw WorkerFault.unreachable("its address is not a URL")
        }
        var headers = ["accept": "application/json", "content-type": "application/json"]
        headers["authorization"] = worker.authorization
        do {
            return try await http.send(method, location, headers: headers, body: Array((body?.text ?? "").utf8))
        } catch {
            try Task.checkCancellation()
            throw WorkerFault.unreachable("\(error)")
        }
    }
}
