// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import BuildStamp
import Primitives
import Text
import WireProtocol

struct VersionCommand: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "version", abstract: "Shows the versions of the tool and of every node.",
        discussion: """
            Lists brokers, controllers and portals. A version ends with the commit of its build. A node that does not \
            answer is listed as unknown with the reason.

            EXAMPLES:
              myelin version
              myelin version --output json
            """)

    @OptionGroup var common: CommonOptions

    func run(in context: CommandEnvironment) async throws {
        let address = try common.connection.address(in: context)
        let result: Result<[Admin.NodeReport], RPCError>
        do throws(RPCError) { result = .success(try await reports(address)) } catch { result = .failure(error) }
        try context.show(VersionReport(address: address.text, nodes: result), as: common.output)
    }

    private func reports(_ address: NodeAddress) async throws(RPCError) -> [Admin.NodeReport] {
        // The broker waits for the quorum, and then for each node that hangs.
        let client = try await address.open(deadlineMilliseconds: 10_000)
        let result: Result<[Admin.NodeReport], RPCError>
        do throws(RPCError) { result = .success(try await client.nodeList().processes) } catch {
            result = .failure(error)
        }
        await client.close()
        return try result.get()
    }
}

private struct VersionReport: Report {
    let address: String
    let nodes: Result<[Admin.NodeReport], RPCError>

    var document: JSONValue {
        let failure: RPCError? = if case .failure(let error) = nodes { error } else { nil }
        return [
            "tool": .string(Build.version), "cluster": .string(address), "brokers": documents(of: .broker),
            "controllers": documents(of: .controller), "portals": documents(of: .portal),
            "lakeWorkers": documents(of: .portal, lakeWorkers: true), "error": .error(failure),
        ]
    }

    private func documents(of role: NodeRole, lakeWorkers: Bool = false) -> JSONValue {
        .array(
            ((try? nodes.get()) ?? []).filter { $0.role == role && $0.isLakeWorker == lakeWorkers }.map { node in
                [
                    "nodeId": .integer(node.nodeID.rawValue), "name": .string(node.name),
                    "version": node.version.isEmpty && role != .broker ? .null : .string(node.version),
                    "commit": node.commit.isEmpty ? .null : .string(node.commit), "startedAt": .time(node.startedAt),
                    "error": .error(node.error),
                ]
            })
    }

    func lines(on terminal: Terminal) -> [String] {
        let first = "myelin \(Build.version)"
        switch nodes {
        case .success(let nodes): return [first] + nodes.map { "\($0.name): \(build(of: $0))".printable }
        case .failure(let error): return [first, "no broker asked: \(error.message)".printable]
        }
    }

    private func build(of node: Admin.NodeReport) -> String {
        guard let error = node.error else { return node.version }
        return "unknown: \(error.message)" + (node.version.isEmpty ? "" : " (last seen: \(node.version))")
    }
}
