// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import CommandLineTool
import Composition
import Logging
import Portal
import PortalProcess
import Settings
import ToolRoot

/// What a node has before it is ready.
struct DeclarationOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Teams, topics, schemas and access to have before the node is ready: a file or folder as for 'myelin apply'. Can be repeated.",
            valueName: "file"))
    var apply: [String] = []

    @Option(help: ArgumentHelp("Folder that gets the client settings of each declared application.", valueName: "dir"))
    var keys: String?

    func validate() throws {
        if keys != nil, apply.isEmpty { throw ValidationError("--keys needs --apply, which declares the applications") }
    }

    func read() throws -> StartDeclaration? {
        apply.isEmpty ? nil : try StartDeclaration(paths: apply, keyFolder: keys, features: declaredFeatures)
    }
}

extension StartDeclaration {
    /// Refuses settings under which the keys would not work, or would be allowed more than the files grant.
    func check(_ settings: BrokerSettings) throws {
        let policy = settings.accessPolicy
        let faults = [
            (settings[.rpcEncryption] == .required, "the node has no portal while myelin.rpc.tls is 'required'"),
            (policy?.isRehearsal == true, "ACLs are only rehearsed, so grants would have no effect"),
            (policy?.allowsWithoutEntries == true, "allow.everyone.if.no.acl.found would allow more than is granted"),
            (
                needsPasswords && !settings[.saslMechanisms].contains(SaslMechanism.scramSHA512.rawValue),
                "sasl.enabled.mechanisms lacks SCRAM-SHA-512, with which applications log in"
            ),
        ].filter(\.0).map(\.1)
        guard faults.isEmpty else { throw UsageError("--apply cannot be used: \(faults.joined(separator: "; "))") }
    }

    /// Stops the companions if it fails.
    func apply(to companions: Companions, _ settings: BrokerSettings, log: ProcessLog) async throws {
        if !skippedApplications.isEmpty {
            log.logger.notice(
                "the node has no Kafka Connect worker, so it skips the declared connectors and their workers",
                metadata: ["connectors": "\(skippedApplications.joined(separator: ","))"])
        }
        do {
            let count = try await companions.portal.server.administer { url, token in
                try await apply(at: url, token: token, hasRegistry: settings[.registryServesHTTP]) {
                    log.logger.warning("the declaration needs attention: \($0)")
                }
            }
            log.logger.info("the declaration is applied", metadata: ["changes": "\(count)"])
        } catch {
            await companions.stop()
            throw error
        }
    }
}
