// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import Primitives
import Text

/// What the pods of the Helm chart need from the API server. The image has no other client for it.
struct KubernetesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kubernetes", abstract: "Steps that the Helm chart runs inside its pods.", shouldDisplay: false,
        subcommands: [
            KubernetesZone.self, KubernetesReplicas.self, KubernetesSecret.self, KubernetesForget.self,
            KubernetesCertificate.self, KubernetesAnnotation.self, KubernetesClaims.self, KubernetesRead.self,
            KubernetesRemember.self, KubernetesProtect.self, KubernetesAllowOnDelete.self, KubernetesRestart.self,
        ])
}

struct KubernetesZone: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "zone", abstract: "Prints the zone of a node, or nothing if it has none.")

    @Argument(help: "Name of the Kubernetes node.")
    var node: String

    func run(in context: CommandEnvironment) async throws {
        guard let zone = try await KubernetesAPI(in: context).zone(ofNode: node) else {
            return context.console.tell("node \(node) has no label topology.kubernetes.io/zone, so there is no rack")
        }
        try context.console.print(zone)
    }
}

struct KubernetesReplicas: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "replicas", abstract: "Prints the replicas of a StatefulSet, or 0 if there is none.")

    @Argument(help: "Name of the StatefulSet.")
    var name: String

    func run(in context: CommandEnvironment) async throws {
        let count = try await KubernetesAPI(in: context).replicaCount(ofStatefulSet: name)
        try context.console.print("\(count ?? 0)")
    }
}

struct KubernetesAnnotation: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "annotation", abstract: "Prints an annotation of a StatefulSet, or nothing if there is none.")

    @Argument(help: "Name of the StatefulSet.")
    var name: String

    @Argument(help: "Key of the annotation.")
    var key: String

    func run(in context: CommandEnvironment) async throws {
        guard let text = try await KubernetesAPI(in: context).annotation(key, ofStatefulSet: name) else { return }
        try context.console.print(text)
    }
}

/// Kubernetes has filled these options in and refuses `OnDelete` beside them, and a server-side apply cannot remove
/// them. Helm sets the strategy itself, so that a rollback to an earlier chart removes it again.
struct KubernetesAllowOnDelete: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "allow-on-delete", abstract: "Removes the options of a StatefulSet's rolling update.")

    @Argument(help: "Name of the StatefulSet.")
    var name: String

    func run(in context: CommandEnvironment) async throws {
        try await KubernetesAPI(in: context).removeRollingUpdateOptions(ofStatefulSet: name)
    }
}

struct KubernetesClaims: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "claims", abstract: "Prints those of the given volume claims that exist.")

    @Argument(help: "Names of PersistentVolumeClaims.")
    var names: [String]

    func run(in context: CommandEnvironment) async throws {
        let api = try KubernetesAPI(in: context)
        for name in names where try await api.hasVolumeClaim(name) { try context.console.print(name) }
    }
}

struct KubernetesSecret: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "secret", abstract: "Creates a Secret, unless it exists.")

    @Argument(help: "Name of the Secret.")
    var name: String

    @Option(help: ArgumentHelp("A key with its text.", valueName: "key=text"))
    var literal: [KubernetesPair] = []

    @Option(
        help: ArgumentHelp(
            "A key that gets 40 random characters, which also replace {key} in the literals.", valueName: "key"))
    var random: [String] = []

    @Option(help: ArgumentHelp("A label of the Secret.", valueName: "key=text"))
    var label: [KubernetesPair] = []

    func run(in context: CommandEnvironment) async throws {
        let api = try KubernetesAPI(in: context)
        guard try await api.secret(name) == nil else { return try context.console.print("kept the Secret \(name)") }
        var texts = literal.byKey
        for key in random {
            let text = (0..<20).map { _ in UInt8.random(in: .min ... .max) }.hexadecimal
            texts = texts.mapValues { $0.replacingOccurrences(of: "{\(key)}", with: text) }
            texts[key] = text
        }
        try await api.createSecret(name, texts, labels: label.byKey)
        try context.console.print("created the Secret \(name)")
    }
}

struct KubernetesProtect: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "protect", abstract: "Marks Secrets so that Argo CD does not prune them.")

    @Argument(help: "Names of Secrets, which need not exist.")
    var names: [String]

    func run(in context: CommandEnvironment) async throws {
        let api = try KubernetesAPI(in: context)
        for name in names { try await api.protectSecret(name) }
    }
}

struct KubernetesRead: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "read", abstract: "Prints a key of a Secret, or nothing if there is none.")

    @Argument(help: "Name of the Secret.")
    var name: String

    @Argument(help: "The key.")
    var key: String

    func run(in context: CommandEnvironment) async throws {
        guard let text = try await KubernetesAPI(in: context).secret(name)?[key] else { return }
        try context.console.print(text)
    }
}

struct KubernetesRemember: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(commandName: "remember", abstract: "Sets keys of a Secret.")

    @Argument(help: "Name of the Secret.")
    var name: String

    @Argument(help: ArgumentHelp("A key with its text.", valueName: "key=text"))
    var pairs: [KubernetesPair]

    func run(in context: CommandEnvironment) async throws {
        try await KubernetesAPI(in: context).changeSecret(name, pairs.byKey.mapValues { Optional($0) })
        try context.console.print("set \(pairs.map(\.key).joined(separator: ", ")) in the Secret \(name)")
    }
}

struct KubernetesForget: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(commandName: "forget", abstract: "Removes a key from a Secret.")

    @Argument(help: "Name of the Secret.")
    var name: String

    @Argument(help: "The key.")
    var key: String

    func run(in context: CommandEnvironment) async throws {
        try await KubernetesAPI(in: context).changeSecret(name, [key: String?.none])
        try context.console.print("removed \(key) from the Secret \(name)")
    }
}

/// `key=text` on the command line.
struct KubernetesPair: ExpressibleByArgument, Sendable {
    let key: String
    let text: String

    init?(argument: String) {
        guard let separator = argument.firstIndex(of: "="), separator != argument.startIndex else { return nil }
        key = String(argument[..<separator])
        text = String(argument[argument.index(after: separator)...])
    }
}

extension [KubernetesPair] {
    var byKey: [String: String] { Dictionary(map { ($0.key, $0.text) }) { _, last in last } }
}
