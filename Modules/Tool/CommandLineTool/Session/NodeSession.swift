// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import BuildStamp
import MyelinClient
import Primitives
import Transport
import WireProtocol

package protocol ToolCommand {
    func run(in context: CommandEnvironment) async throws
}

/// A command that asks a node.
protocol NodeCommand: ToolCommand {
    var common: CommonOptions { get }
    func run(_ node: NodeSession, in context: CommandEnvironment) async throws
}

extension NodeCommand {
    func run(in context: CommandEnvironment) async throws { try await askNode(in: context) }

    func askNode(in context: CommandEnvironment) async throws {
        try await asking(common.connection, in: context) { node in try await run(node, in: context) }
    }
}

/// Opens a client for the time of `body` and explains what the node refuses.
func asking(
    _ connection: ConnectionOptions, in context: CommandEnvironment, _ body: (NodeSession) async throws -> Void
) async throws {
    if connection.reachesOnlyPortal(in: context) { throw Failure.needsRPCPort }
    let address = try connection.address(in: context)
    do {
        let client = try await address.open()
        let node = NodeSession(client: client, address: address, connection: connection)
        let result: Result<Void, any Error>
        do { result = .success(try await body(node)) } catch { result = .failure(error) }
        await client.close()
        try result.get()
    } catch let error as RPCError where error.code != .cancelled {
        let failure = address.explained(error).repeating(connection)
        guard [.connectionRefused, .unreachable].contains(error.code),
            let portal = connection.portalOfLogin(in: context)
        else { throw failure }
        let hint = "Commands on topics, groups and schemas also work through the portal: add --portal \(portal.quoted)"
        throw Failure(failure.message, advice: failure.advice + [hint])
    } catch let error as ClientError {
        // If the user interrupted the command, report that instead of the error that it caused.
        try Task.checkCancellation()
        throw Failure(error).repeating(connection)
    } catch let failure as Failure {
        throw failure.repeating(connection)
    }
}

/// The addresses of the nodes to try, and where they came from.
struct NodeAddress {
    enum Origin {
        case flag, environment, profile(String), builtIn
    }

    static let builtIn = "127.0.0.1:\(NetworkAddress.rpcPortDefault)"
    /// How long to wait for a node's answer before trying the next node.
    private static let answerMilliseconds: Int64 = 2_000

    /// Each `host`, `host:port` or `[v6]:port`, in the order in which they are tried.
    let nodes: [String]
    let origin: Origin
    let credentials: RPCCredentials
    /// Empty if the nodes may be of any cluster.
    var clusterID = ""

    /// The addresses as a comma-separated list.
    var text: String { nodes.joined(separator: ",") }

    /// The parts of `host:port,host:port`; there may be spaces between them.
    static func parts(of list: String) -> [String] {
        list.filter { !$0.isWhitespace }.split(separator: ",", omittingEmptySubsequences: false).map { String($0) }
    }

    /// The first entry of `list` that is not a valid address; nil if all are valid.
    static func flaw(in list: String) -> String? { parts(of: list).first { NetworkAddress(parsing: $0) == nil } }
}

extension ConnectionOptions {
    /// The nodes to connect to. A flag overrides a variable, which overrides the current profile, which overrides the
    /// default. May prompt for a password.
    func address(in context: CommandEnvironment) throws -> NodeAddress {
        if let address = context.address { return address }
        let login = loginOptions.given.completed(by: Login(environment: context.environment))
        func address(_ list: String, _ origin: NodeAddress.Origin, _ login: Login) throws -> NodeAddress {
            NodeAddress(
                nodes: try checked(list), origin: origin, credentials: try login.credentials(in: context),
                clusterID: context.clusterID)
        }
        if let cluster { return try address(cluster, .flag, login) }
        if profile == nil, let variable = context.environment["MYELIN_CLUSTER"], !variable.isEmpty {
            return try address(variable, .environment, login)
        }
        let file = try ProfileFile.load(from: context.profilePath)
        guard let name = profile ?? file.current else { return try address(NodeAddress.builtIn, .builtIn, login) }
        guard let found = file[name] else { throw file.unknown(name) }
        if found.login.password != nil, ProfileFile.isOpenToOthers(context.profilePath) {
            context.console.tell(
                "\(context.profilePath) holds a password, and others can read it",
                advice: ["Keep it to yourself: chmod 600 \(context.profilePath)"])
        }
        // A profile's login applies only to the profile's own cluster.
        return try address(found.cluster, .profile(name), login.completed(by: found.login))
    }

    private func checked(_ list: String) throws -> [String] {
        guard let flaw = NodeAddress.flaw(in: list) else { return NodeAddress.parts(of: list) }
        throw Failure.usage(
            "'\(flaw)' is not a valid address", advice: ["Write host:port, for example \(NodeAddress.builtIn)."])
    }
}

extension NodeAddress {
    /// A client of the first node that answers. A single node is not probed, because the command will find out anyway.
    func open(
        deadlineMilliseconds: Int64 = RPCClient.callMillisecondsDefault
    ) async throws(RPCError) -> AdminClient {
        var distrust: RPCError?
        for node in nodes {
            let client = try client(of: node, deadlineMilliseconds: deadlineMilliseconds)
            guard nodes.count > 1, let error = await Self.silence(of: client) else { return client }
            await client.close()
            if error.code == .untrusted { distrust = error }
        }
        // An authentication failure with one node is more informative than other nodes being down.
        throw distrust ?? RPCError(.unreachable, "none of \(nodes.joined(separator: ", ")) answers")
    }

    /// A client of one node, which need not be among these, with the same credentials.
    func client(of node: String, deadlineMilliseconds: Int64) throws(RPCError) -> AdminClient {
        var hello = Hello.tool
        hello.clusterID = clusterID
        return try AdminClient(
            address: node, hello: hello, deadlineMilliseconds: deadlineMilliseconds, credentials: credentials)
    }

    /// The error if no broker answers `client`; nil if one answers, even with a refusal.
    private static func silence(of client: AdminClient) async -> RPCError? {
        do throws(RPCError) {
            _ = try await client.rpc.call(
                Admin.brokerState, Admin.BrokerStateRequest(), deadlineMilliseconds: answerMilliseconds)
            return nil
        } catch {
            let isSilence = error.code.endsConnection || [.deadlineExceeded, .unavailable].contains(error.code)
            return isSilence ? error : nil
        }
    }

    /// Turns an error that ends the command into a failure that explains its likely cause.
    func explained(_ error: RPCError) -> Failure {
        if error.code.endsConnection, error.code != .wrongRole, let misunderstanding { return misunderstanding }
        return switch error.code {
        case .unauthorized where isRefusalOfGuest(error):
            Failure(error.message, advice: [error.remedy, "As a member of the team, add --portal URL."])
        case .unauthorized where credentials.login == nil && credentials.tls?.certificate == nil:
            Failure(error.message, advice: Self.loginAdvice)
        case .connectionRefused, .unreachable:
            Failure("\(error.message)\(source)", advice: startAdvice)
        case .wrongMagic, .handshakeTimeout, .connectionLost, .headerChecksumMismatch, .invalidLength:
            Failure(
                "\(error.message)\(source)",
                advice: [
                    "Something else may answer there; the RPC port of a broker is 9190 unless configured otherwise.",
                    "More: myelin doctor",
                ])
        // A TLS alert means that the node rejected this tool, not the other way round.
        case .untrusted where error.message.contains(" alert "):
            Failure(
                error.message,
                advice: ["The node refuses the certificate of \(credentials.tls?.certificate?.name ?? "this tool")."])
        case .untrusted where credentials.tls != nil:
            Failure(
                error.message,
                advice: [
                    "The node's certificate must be signed by an authority in --ca, be valid now, and name the host in --cluster."
                ])
        case .wrongRole: Failure("\(text): \(error.message)\(source)", advice: [Diagnosis.wantedPort])
        case .notSupported:
            Failure(
                error.message,
                advice: [error.remedy, "Compare the versions of tool and node: myelin version"].filter { !$0.isEmpty })
        default: Failure(error)
        }
    }

    /// A failure for the first node whose port speaks a different protocol than this tool used.
    private var misunderstanding: Failure? {
        for node in nodes {
            switch NetworkAddress(parsing: node).map({ PortProbe(address: $0).run() }) {
            case .speaks(.kafka):
                return Failure("\(node) is the port of Kafka clients\(source)", advice: [Diagnosis.wantedPort])
            case .speaks(.http): return Failure("\(node) is an HTTP port\(source)", advice: [Diagnosis.wantedPort])
            case .speaks(.tls) where credentials.tls == nil:
                return Failure(
                    "\(node) speaks TLS only\(source)", advice: ["Name the CA to trust: --ca FILE"] + Self.loginAdvice)
            case .speaks(.unknown) where credentials.tls != nil:
                return Failure(
                    "\(node) does not use TLS, or is too busy to answer\(source)",
                    advice: ["If the node has no myelin.rpc.tls, set that, or leave out authority and certificate."])
            default: continue
            }
        }
        return nil
    }

    private var source: String {
        switch origin {
        case .flag, .builtIn: ""
        case .environment: " (from MYELIN_CLUSTER)"
        case .profile(let name): " (from profile '\(name)')"
        }
    }

    private static let loginAdvice = [
        "Authenticate with: --login USER or --certificate FILE",
        "Or keep it in a profile: config profile add NAME HOST:PORT --login USER --ca FILE",
    ]

    /// An empty node is no remedy for a cluster that the user has named.
    private var startAdvice: [String] {
        var start = "Check that the cluster's brokers run, and read their logs."
        if case .builtIn = origin { start = "Start a node with: myelin-standalone --data ./data" }
        return [start, "Or name one that runs: --cluster HOST:PORT", "What is wrong: myelin doctor"]
    }
}

/// An open client, and how it was found.
struct NodeSession: Sendable {
    let client: AdminClient
    let address: NodeAddress
    let connection: ConnectionOptions

    /// Opens a client for records, for the time of `body`.
    func withClient<Value>(_ body: (MyelinClient) async throws -> Value) async throws -> Value {
        let records = try MyelinClient(
            bootstrap: address.text, clientID: "myelin", createsTopics: false, credentials: address.credentials)
        let result: Result<Value, any Error>
        do { result = .success(try await body(records)) } catch { result = .failure(error) }
        await records.close()
        return try result.get()
    }
}

extension Hello {
    static var tool: Hello {
        var hello = Hello.client(wants: .broker)
        hello.software = "myelin \(Build.version)"
        return hello
    }
}
