// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct LinkPromote: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "promote", abstract: "Planned switchover: moves writes from a running source to its mirrors.",
        discussion: """
            The source stops taking writes, the mirrors and group offsets catch up, and the mirrors become writable. \
            Returns when that is done; then point the clients at this cluster. If the standby lacks something, or a \
            check cannot be made, the command refuses until --accept names that loss. Asks for confirmation; without \
            a terminal it needs --yes, which accepts no loss.

            EXAMPLES:
              myelin link promote east --dry-run
              myelin link promote east --reverse --yes
              myelin link promote old --topics orders --producers-stopped --yes
              myelin link promote old --accept user:reports --yes
            """)

    @OptionGroup var options: SwitchOptions

    @Flag(help: "A Myelin source then mirrors the promoted topics.")
    var reverse = false

    @Flag(help: "You have stopped the producers of a source that cannot be made to refuse them.")
    var producersStopped = false

    @OptionGroup var losses: LossOptions
    @OptionGroup var wayBack: WayBackOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await options.perform(.promotion, common, in: context) { validateOnly in
            var request = options.takeover(wayBack, validateOnly: validateOnly)
            (request.isPlanned, request.reverse, request.producersAreStopped) = (true, reverse, producersStopped)
            request.accepted = losses.accept
            return try await node.client.call(Admin.linkTakeOver, request)
        }
    }
}

struct LinkFailover: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "failover", abstract: "Disaster recovery: makes the mirrors writable when their source is lost.",
        discussion: """
            Needs no source. The mirrors continue without the records that they have not copied, and transactions that \
            are open in them are aborted. If the source still runs, use 'myelin link promote', which loses nothing. \
            It never refuses a loss, and lists them all. Asks for confirmation; without a terminal it needs --yes.

            EXAMPLES:
              myelin link failover east --dry-run
              myelin link failover east --yes
            """)

    @OptionGroup var options: SwitchOptions
    @OptionGroup var wayBack: WayBackOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await options.perform(.failover, common, in: context) { validateOnly in
            try await node.client.call(Admin.linkTakeOver, options.takeover(wayBack, validateOnly: validateOnly))
        }
    }
}

struct LinkFailback: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "failback", abstract: "Makes a former source mirror the cluster that took over from it.",
        discussion: """
            The former source copies the committed records that only it has to TOPIC.unmirrored, cuts them from the \
            topic, writes a loss manifest, and then mirrors. Run it against either cluster. To move the clients back \
            afterwards, promote the link on the former source. If that cluster would lose history, or one of its \
            groups would skip records, the command refuses until --accept names that loss. Asks for confirmation; \
            without a terminal it needs --yes, which accepts no loss.

            EXAMPLES:
              myelin link failback east --dry-run
              myelin link failback east --back-source west-1:9093 --back-config /etc/myelin/west.properties --yes
            """)

    @OptionGroup var options: SwitchOptions
    @OptionGroup var losses: LossOptions
    @OptionGroup var wayBack: WayBackOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await options.perform(.failback, common, in: context) { validateOnly in
            try await node.client.call(
                Admin.linkFailback,
                .with {
                    ($0.link, $0.topics, $0.wayBack) = (options.name, options.topics.items, wayBack.message)
                    ($0.timeoutMilliseconds, $0.validateOnly) = (options.timeout.milliseconds, validateOnly)
                    $0.accepted = losses.accept
                })
        }
    }
}

struct LossOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Accepts one loss, by its name in the plan. May be repeated.", valueName: "loss"))
    var accept: [String] = []
}

/// How the former source reaches the cluster that takes over.
struct WayBackOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Kafka listeners at which the former source reaches the new one. Default: those that are advertised.",
            valueName: "addresses"))
    var backSource: CommaList?

    @Option(
        help: ArgumentHelp(
            "The client's properties for that, on the former source's brokers. Default: the link's own path.",
            valueName: "file"))
    var backConfig: BrokerPath?

    fileprivate var message: Admin.WayBack {
        .with { ($0.addresses, $0.config) = (backSource?.items ?? [], backConfig?.absolute ?? "") }
    }
}

/// What `promote`, `failover` and `failback` share.
struct SwitchOptions: ParsableArguments {
    private static let timeoutMillisecondsMax: Int64 = 86_400_000

    @Argument(help: "The link.", completion: .links)
    var name: String

    @Option(
        help: ArgumentHelp("Only these topics, by their names here. Default: all of the link.", valueName: "a,b"))
    var topics: [CommaList] = []

    @Option(help: ArgumentHelp("How long it may take.", valueName: "duration"))
    var timeout = SecondsArgument(seconds: 300)

    @OptionGroup var confirmation: ConfirmationOptions

    func validate() throws {
        guard (1...Self.timeoutMillisecondsMax).contains(timeout.milliseconds) else {
            throw ValidationError("--timeout must be above 0 and at most 1d")
        }
    }

    fileprivate func takeover(_ wayBack: WayBackOptions, validateOnly: Bool) -> Admin.LinkTakeOverRequest {
        .with {
            ($0.link, $0.topics, $0.wayBack) = (name, topics.items, wayBack.message)
            ($0.timeoutMilliseconds, $0.validateOnly) = (timeout.milliseconds, validateOnly)
        }
    }

    /// Shows the plan and asks, then switches. With `--yes` there is no dry run first, because every second counts.
    fileprivate func perform(
        _ kind: SwitchReport.Kind, _ common: CommonOptions, in context: CommandEnvironment,
        _ call: (_ validateOnly: Bool) async throws -> Admin.LinkSwitchResponse
    ) async throws {
        func show(_ report: SwitchReport) throws {
            try context.show(SuggestingReport(report, common.connection), as: common.output)
            if !report.outcome.unaccepted.isEmpty { throw UnhealthyResult() }
        }
        if !confirmation.yes, !confirmation.validateOnly {
            let plan = SwitchReport(kind: kind, link: name, outcome: try await call(true), isDone: false)
            guard plan.outcome.unaccepted.isEmpty else { return try show(plan) }
            let details = context.terminal.isInteractive ? plan.details(on: context.terminal) : plan.warnings
            try context.confirm(details + [plan.summary], "Continue?", unless: false)
        }
        let outcome = try await call(confirmation.validateOnly)
        try show(SwitchReport(kind: kind, link: name, outcome: outcome, isDone: !confirmation.validateOnly))
    }
}
