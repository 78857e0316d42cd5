// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import Transport
import WireProtocol

struct ClusterControllers: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "controllers",
        abstract: "Lists the controllers, and adds, removes or relocates voters.",
        discussion: """
            EXAMPLES:
              myelin cluster controllers
              myelin cluster controllers add 4 10.0.0.4:9191 --dry-run
              myelin cluster controllers remove 2 --dry-run
              myelin cluster controllers move 1 c1.example.org:9191 --dry-run
            """,
        subcommands: [ControllerList.self, ControllerAdd.self, ControllerRemove.self, ControllerMove.self],
        defaultSubcommand: ControllerList.self)
}

struct ControllerList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Shows the metadata quorum: who is active, who votes, who is behind.",
        discussion: """
            EXAMPLES:
              myelin cluster controllers list
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let info = try await node.client.clusterInfo()
        try context.show(
            ControllerListReport(activeID: info.controllerID, controllers: info.controllers),
            as: common.output)
        guard info.controllerID.rawValue < 0 else { return }
        let silent = Self.silent(info.controllers.filter(\.isVoter))
        if silent.isEmpty {
            context.console.tell(
                "the controllers run", advice: [common.connection.repeated(in: "myelin doctor quorum")])
        } else {
            context.console.tell(
                "no answer from \(silent.joined(separator: ", "))",
                advice: ["More than half of the voters have to run: start them again."])
        }
        throw UnhealthyResult()
    }

    /// The controllers that do not accept a connection from this machine.
    private static func silent(_ controllers: [Admin.ControllerInfo]) -> [String] {
        controllers.compactMap { controller in
            guard let endpoint = controller.endpoints.first else { return nil }
            let address = NetworkAddress(host: endpoint.host, port: Int(endpoint.port))
            if case .speaks = PortProbe(address: address).run() { return nil }
            return "controller \(controller.nodeID) at \(address)"
        }
    }
}

struct ControllerAdd: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Adds an observing controller to the voters.",
        discussion: """
            Start the new controller first, and wait until 'myelin cluster controllers' shows it without a lag.

            EXAMPLES:
              myelin cluster controllers add 4 10.0.0.4:9191 --yes
            """)

    @Argument(help: "Controller.")
    var id: NodeArgument

    @Argument(help: ArgumentHelp("Where it answers RPC; the port is 9191 where none is given.", valueName: "address"))
    var address: String

    @OptionGroup var change: VoterChangeOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let found = try VoterChangeOptions.address(address)
        let request = Admin.VoterChangeRequest.with {
            ($0.action, $0.nodeID, $0.directoryID) = (.add, id.node, change.directory ?? "")
            ($0.host, $0.port) = (found.host, Int32(found.port))
        }
        try await change.perform(
            request, deed: "give controller \(id.node) at \(found) a vote", common.output, node, context)
    }
}

struct ControllerRemove: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes a controller from the voters.",
        discussion: """
            The quorum needs more than half of its voters: remove one only when the others are healthy. The active \
            controller hands over first.

            EXAMPLES:
              myelin cluster controllers remove 2 --yes
            """, aliases: ["delete"])

    @Argument(help: "Controller.")
    var id: NodeArgument

    @OptionGroup var change: VoterChangeOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let request = Admin.VoterChangeRequest.with {
            ($0.action, $0.nodeID, $0.directoryID) = (.remove, id.node, change.directory ?? "")
        }
        try await change.perform(
            request, deed: "take the vote of controller \(id.node)", common.output, node, context)
    }
}

struct ControllerMove: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "move", abstract: "Changes the address of a voter.",
        discussion: """
            The others call it there at once, and keep trying: it may be started at the new address before or afterwards. With one \
            or two voters it has to answer there already. \
            Change its own myelin.rpc.advertised.host, too.

            EXAMPLES:
              myelin cluster controllers move 1 c1.example.org:9191 --yes
            """)

    @Argument(help: "Controller.")
    var id: NodeArgument

    @Argument(help: ArgumentHelp("Where it answers RPC; the port is 9191 where none is given.", valueName: "address"))
    var address: String

    @OptionGroup var change: VoterChangeOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let found = try VoterChangeOptions.address(address)
        let request = Admin.VoterChangeRequest.with {
            ($0.action, $0.nodeID, $0.directoryID) = (.move, id.node, change.directory ?? "")
            ($0.host, $0.port) = (found.host, Int32(found.port))
        }
        try await change.perform(
            request, deed: "look for controller \(id.node) at \(found)", common.output, node, context)
    }
}

struct VoterChangeOptions: ParsableArguments {
    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Id of its data folder, where two controllers were started under one id.", valueName: "directory"))
    var directory: String?

    @OptionGroup var confirmation: ConfirmationOptions

    static func address(_ text: String) throws -> NetworkAddress {
        guard let found = NetworkAddress(parsing: text, portDefault: 9191) else {
            throw Failure.usage(
                "'\(text)' is not a valid address", advice: ["Write host:port, for example 10.0.0.4:9191."])
        }
        return found
    }

    /// - Parameter deed: The words that follow "would" in a dry run.
    func perform(
        _ request: Admin.VoterChangeRequest, deed: String, _ format: OutputFormat, _ node: NodeSession,
        _ context: CommandEnvironment
    ) async throws {
        var validation = request
        validation.validateOnly = true
        var controllers = try await node.client.call(Admin.voterChange, validation).controllers
        if confirmation.validateOnly {
            context.console.note("would \(deed)".printable)
        } else {
            try context.confirm(["This would \(deed)."], "Change the quorum?", unless: confirmation.yes)
            controllers = try await node.client.call(Admin.voterChange, request).controllers
        }
        let active = controllers.first(where: \.isActive)?.nodeID ?? NodeID(-1)
        try context.show(ControllerListReport(activeID: active, controllers: controllers), as: format)
    }
}

struct ControllerListReport: Report {
    let activeID: NodeID
    let controllers: [Admin.ControllerInfo]

    var document: JSONValue {
        ["controllerId": .integer(activeID.rawValue), "controllers": .array(controllers.map(\.document))]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([
            .number("ID"), .text("ADDRESS"), .text("ROLE"), .number("TERM"), .number("END"), .number("LAG"),
            // The directory id is never cut, because --directory needs all of it.
            .number("LAST CONTACT"), Column(title: "DIRECTORY", alignment: .left, isCuttable: false),
        ])
        for controller in controllers {
            table.add([
                "\(controller.nodeID)", Cell(controller.endpoints.map(\.address).joined(separator: ",")),
                Cell(controller.role, controller.isActive ? .good : .plain), "\(controller.term)",
                Cell(controller.logEndOffset.rawValue < 0 ? "-" : "\(controller.logEndOffset)"),
                Cell(controller.lagRecordCount < 0 ? "-" : Wording.grouped(controller.lagRecordCount)),
                Cell(
                    controller.lastContactMilliseconds < 0
                        ? "-" : Wording.compactDuration(milliseconds: controller.lastContactMilliseconds)),
                Cell(controller.directoryID),
            ])
        }
        let verdict = TextStyle.bad.applied(to: "no controller is active: nothing can be changed", on: terminal)
        return (activeID.rawValue < 0 ? [verdict, ""] : []) + table.lines(on: terminal)
    }
}

extension Admin.Endpoint {
    fileprivate var address: String { "\(NetworkAddress(host: host, port: Int(port)))" }
}

extension Admin.ControllerInfo {
    var role: String { isActive ? "active" : isVoter ? "voter" : "observer" }

    var document: JSONValue {
        [
            "nodeId": .integer(nodeID.rawValue), "endpoints": .fields(of: endpoints),
            "isActive": .boolean(isActive), "term": .integer(term.rawValue),
            "logEndOffset": logEndOffset.rawValue < 0 ? .null : .integer(logEndOffset.rawValue),
            "isVoter": .boolean(isVoter),
            "directoryId": .string(directoryID),
            "lagRecordCount": lagRecordCount < 0 ? .null : .integer(lagRecordCount),
            "lastContactMilliseconds": lastContactMilliseconds < 0 ? .null : .integer(lastContactMilliseconds),
        ]
    }
}
