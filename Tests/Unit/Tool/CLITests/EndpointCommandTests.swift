// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import Foundation
import PortalAPI
import Testing
import ToolRoot

@Suite struct EndpointCommandTests {
    /// The pages that `make reference` writes from the routes' OpenAPI document.
    private static let reference = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../../docs/reference/generated/rest-api")

    @Test("the route of a command's endpoint says that the command offers it")
    func routesNameTheirCommands() throws {
        let users = try usersOfRoutes()
        let commands = endpointCommands(in: rootCommand, below: [])
        #expect(commands.contains { $0.name == "myelin webhook list" })
        for (name, route) in commands {
            #expect(users[route, default: ""].contains("`\(name)`"), "\(route) is not offered by '\(name)'")
        }
    }

    /// The line "Used by" of each route, by its method and path.
    private func usersOfRoutes() throws -> [String: String] {
        var users: [String: String] = [:]
        for page in try FileManager.default.contentsOfDirectory(at: Self.reference, includingPropertiesForKeys: nil) {
            var route = ""
            for line in try String(contentsOf: page, encoding: .utf8).split(separator: "\n") {
                if line.hasPrefix("## `") { route = String(line.dropFirst(4).dropLast()) }
                if line.hasPrefix("- Used by:") { users[route] = String(line) }
            }
        }
        return users
    }

    private func endpointCommands(
        in command: any ParsableCommand.Type, below parents: [String]
    ) -> [(name: String, route: String)] {
        let path = parents + [command._commandName]
        if let command = command as? any EndpointCommand.Type {
            return [(path.joined(separator: " "), route(of: command))]
        }
        return command.configuration.subcommands.flatMap { endpointCommands(in: $0, below: path) }
    }

    private func route<Command: EndpointCommand>(of command: Command.Type) -> String { command.endpoint.operation.line }
}
