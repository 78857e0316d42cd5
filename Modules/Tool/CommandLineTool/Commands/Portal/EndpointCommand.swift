// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
package import PortalAPI

/// A command that only calls one endpoint, so it declares that endpoint instead of a `run` method.
///
/// `EndpointCommandTests` checks that the endpoint's route names the command in `.offered(on:by:)`.
package protocol EndpointCommand: ParsableCommand, PortalCommand {
    associatedtype Answer
    associatedtype CommandTarget: EndpointTarget = Target

    static var endpoint: Endpoint<NoContent, Answer> { get }
    /// Left out if the endpoint has no parameters.
    var target: CommandTarget { get }
}

extension EndpointCommand where CommandTarget == Target {
    package var target: Target { Target() }
}

extension EndpointCommand {
    /// The names of the target. A tenant that the user has left out is the only one of the account.
    fileprivate func names(at portal: PortalSession) async throws -> [String] {
        guard Self.endpoint.operation.pathParameters == ["tenant"] else { return target.names }
        return [try await portal.tenant(target.names.first)]
    }
}

/// Shows the endpoint's answer.
package protocol DescribeCommand: EndpointCommand where Answer: Tabular {}

extension DescribeCommand {
    package func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(Self.endpoint, names: try await names(at: portal), query: target.query)
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

/// Shows all pages of the endpoint's list.
package protocol ListCommand: EndpointCommand where Answer == List<Item> {
    associatedtype Item: APIBody

    static var format: ListFormat<Item> { get }
}

extension ListCommand {
    package func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let names = try await names(at: portal)
        let call = PortalCall(Self.endpoint, names: names, query: target.query)
        let listing = Self.format.listing(of: try await portal.items(of: call), for: names.first)
        try context.show(listing, as: common.output)
    }
}

/// Deletes its target permanently, once the user has agreed.
package protocol DeleteCommand: EndpointCommand {
    associatedtype Existing

    /// Takes the same target, and fails if that does not exist.
    static var lookup: Endpoint<NoContent, Existing> { get }
    /// `delete` by default. Messages form the past tense by adding a `d`.
    static var verb: String { get }
    var confirmation: ConfirmationOptions { get }
    /// What follows the verb: `tenant payments`.
    var subject: String { get }
    /// What will be lost, in a sentence.
    var loss: String { get }
}

extension DeleteCommand {
    package static var verb: String { "delete" }

    package func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let destruction = Destruction(
            verb: Self.verb, subject: subject, name: target.names[0], loss: loss, existing: target.call(Self.lookup),
            call: target.call(Self.endpoint))
        try await destruction.perform(confirmation, at: portal, as: common.output, in: context)
    }
}
