// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
package import CommandLineTool
import Foundation
import PortalAPI
import WireProtocol

/// Runs the tool as this process, and ends it.
///
/// - Parameter arguments: Without the name of the executable.
public func runTool(_ arguments: [String]) async -> Never {
    // A closed pipe should fail the write instead of killing the process.
    signal(SIGPIPE, SIG_IGN)
    let context = CommandEnvironment.ofProcess()
    let interrupt = Interrupt()
    let work = Task { await runTool(arguments, in: context) }
    interrupt.onSignal {
        work.cancel()
    } again: {
        context.lastWords.say()
        _exit(ExitStatus.interrupted.rawValue)
    }
    exit(await work.value.rawValue)
}

/// Runs the tool once, in the environment that the caller supplies.
package func runTool(_ arguments: [String], in context: CommandEnvironment) async -> ExitStatus {
    let status: ExitStatus
    do {
        let tool = RunningTool(commandNames: MyelinCommand.commandNames, declaredFeatures: declaredFeatures) {
            await runTool($0, in: $1)
        }
        try await RunningTool.$current.withValue(tool) { try await perform(arguments, in: context) }
        status = .success
    } catch {
        status = report(error, on: context.console)
    }
    do {
        try context.console.flush()
    } catch {
        return status == .success ? report(error, on: context.console) : status
    }
    return status
}

private func perform(_ arguments: [String], in context: CommandEnvironment) async throws {
    let columns = context.terminal.width ?? 100
    do {
        if KnownNames.isAsked(by: arguments) { return try await complete(arguments, in: context) }
        if let command = MyelinCommand.leaf(for: DashedValues.attached(in: arguments)) as? any ToolCommand {
            return try await command.run(in: context)
        }
        // A line that the parser takes is never translated, so the tool's own spellings always keep their meaning.
        if let command = (try? parse(arguments)) as? any ToolCommand { return try await command.run(in: context) }
        let translation = try Translation(arguments)
        guard !translation.asksForOverview else {
            return try context.console.print(
                MyelinCommand.overview(listingAll: arguments.contains("--all"), columns: columns))
        }
        try await perform(translation, in: context)
    } catch let error where MyelinCommand.exitCode(for: error) == .success && !(error is any Quiet) {
        // Help and version text go to standard output, like any result.
        try context.console.print(MyelinCommand.fullMessage(for: error, columns: columns))
    }
}

private func perform(_ translation: Translation, in context: CommandEnvironment) async throws {
    var (context, command) = (context, try parse(translation.arguments))
    if let address = translation.kafkaAddress {
        guard !translation.arguments.contains(where: { $0 == "--cluster" || $0.hasPrefix("--cluster=") }) else {
            throw Failure.usage("name the cluster once")
        }
        let port = try await KafkaPort.findRPCPort(behind: address)
        context.clusterID = port.clusterID
        command = try parse(["--cluster", port.address] + translation.arguments)
    }
    guard let tool = command as? any ToolCommand else { return try command.run() }
    if translation.isPreview { context.console.tell("without --execute, this only shows what would happen") }
    try await tool.run(in: context)
}

private func parse(_ arguments: [String]) throws -> any ParsableCommand {
    try MyelinCommand.command(for: DashedValues.attached(in: arguments))
}

/// The parser throws the completions, as it does the help.
private func complete(_ arguments: [String], in context: CommandEnvironment) async throws {
    _ = try await KnownNames.$current.withValue(KnownNames.find(for: arguments, in: context)) {
        try MyelinCommand.command(for: arguments)
    }
}

private func report(_ error: any Error, on console: Console) -> ExitStatus {
    switch error {
    case is OutputClosed: return .success
    case is UnhealthyResult: return .failure
    case is ChangesFound: return .changes
    case is CancellationError: return .interrupted
    case let error as RPCError where error.code == .cancelled && Task.isCancelled: return .interrupted
    case let error as RPCError: return report(Failure(error), on: console)
    case let error as InputError: return report(Failure(error), on: console)
    case let failures as Failures: return failures.all.map { report($0, on: console) }.first ?? .failure
    case let failure as Failure:
        console.tell(failure.message, advice: failure.advice + Manual.directions(for: failure.advice))
        return failure.status
    case let error where MyelinCommand.exitCode(for: error) == .validationFailure:
        console.tell(UsageMessage.line(for: error))
        return .usage
    default:
        console.tell(reason(error))
        return .failure
    }
}

/// Errors of our own, which the parser must not take for its own.
private protocol Quiet {}
extension OutputClosed: Quiet {}
extension UnhealthyResult: Quiet {}
extension ChangesFound: Quiet {}
extension Failure: Quiet {}
extension Failures: Quiet {}
extension InputError: Quiet {}
extension RPCError: Quiet {}
extension CancellationError: Quiet {}

/// What the parser says about a wrong command line, in one line.
enum UsageMessage {
    static func line(for error: any Error) -> String {
        let message = MyelinCommand.message(for: error).split(separator: "\n").map {
            $0.trimmingCharacters(in: .whitespaces)
        }.joined(separator: " ")
        guard let help = help(MyelinCommand.fullMessage(for: error)) else { return message }
        return "\(message) (see: \(help))"
    }

    /// The command between quotes in "See 'myelin … --help' for more information."
    private static func help(_ text: String) -> String? {
        guard let line = text.split(separator: "\n").last(where: { $0.contains("--help'") }) else { return nil }
        return line.split(separator: "'").first { $0.hasSuffix("--help") }.map(String.init)
    }
}
