// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy

struct RetireCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "retire", abstract: "Decommissions a topic in steps that reveal its remaining clients.",
        discussion: """
            The owner is asked, then the topic is read-only, then hidden, and at last archived and deleted. Any use of the \
            topic ends the retirement.

            EXAMPLES:
              myelin retire start payments.old
              myelin retire show payments.old
              myelin retire keep payments.old
            """,
        subcommands: [
            RetireStart.self, RetireList.self, RetireShow.self, RetireAdvance.self, RetireKeep.self, RetireRestore.self,
            RetirePurge.self,
        ])
}

struct RetireList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists retirements, and the archives that are left of them.",
        discussion: """
            EXAMPLES:
              myelin retire list --tenant payments
            """)
    static let endpoint = RetirementEndpoints.retirements
    static let format = ListFormat<RetirementItem>("retirements", whenEmpty: "no topic is being retired")

    @Option(help: "Only this tenant. Default: all that you may see.", completion: .tenants)
    var tenant: String?

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(query: ["tenant": tenant]) }
}

struct RetireShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows the latest retirement of a topic.",
        discussion: """
            EXAMPLES:
              myelin retire show payments.old
            """, aliases: ["describe"])
    static let endpoint = RetirementEndpoints.retirement

    @OptionGroup var target: PortalTopicArgument
    @OptionGroup var common: CommonPortalOptions
}

struct RetireStart: ParsableCommand, RetirementChange {
    static let configuration = CommandConfiguration(
        commandName: "start", abstract: "Begins to retire a topic.",
        discussion: """
            EXAMPLES:
              myelin retire start payments.old
              myelin retire start payments.old --hidden 100d --archive 365d --yes
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: ArgumentHelp("How long the owner is asked. Default: 7d.", valueName: "duration"))
    var asked: WholeSeconds?

    @Option(help: ArgumentHelp("How long the topic is read-only. Default: 7d.", valueName: "duration"))
    var readOnly: WholeSeconds?

    @Option(help: ArgumentHelp("How long the topic is hidden. Default: 35d.", valueName: "duration"))
    var hidden: WholeSeconds?

    @Option(help: ArgumentHelp("How long the archive is kept. Default: 90d.", valueName: "duration"))
    var archive: WholeSeconds?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    var periods: KeyValuePairs<String, WholeSeconds?> {
        ["--asked": asked, "--read-only": readOnly, "--hidden": hidden, "--archive": archive]
    }

    func change(after history: [RetirementItem]) throws -> PortalChange {
        if history.contains(where: \.isUnderWay) { throw Failure("\(topic.name) is being retired already") }
        let schedule = NewRetirement(
            askedSeconds: asked?.count, readOnlySeconds: readOnly?.count, hiddenSeconds: hidden?.count,
            archiveSeconds: archive?.count)
        return change(
            ("begin", "began"), "to retire \(topic.name)", topic.call(RetirementEndpoints.retireTopic, body: schedule),
            warning: "Unless it is used or kept, topic \(topic.name) is archived and deleted after the last step.")
    }
}

struct RetireAdvance: ParsableCommand, RetirementChange {
    static let configuration = CommandConfiguration(
        commandName: "advance", abstract: "Begins the next step of a retirement now.",
        discussion: """
            EXAMPLES:
              myelin retire advance payments.old --dry-run
            """)

    @Option(help: "Why the readers of its products get less than their notice period. They see it.")
    var reason: String?

    @OptionGroup var topic: PortalTopicArgument
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func change(after history: [RetirementItem]) throws -> PortalChange {
        let step = try RetirementItem.underWay(history.first, of: topic.name).step
        guard let next = Retirement.Step.watched.drop(while: { $0 != step }).dropFirst().first else {
            throw Failure("\(topic.name) is deleted as soon as its archive is complete")
        }
        return change(
            ("advance", "advanced"), "the retirement of \(topic.name) to \(next.rawValue)",
            topic.call(RetirementEndpoints.advanceRetirement, body: Decision(reason: reason)),
            warning: next == .archiving
                ? "This archives topic \(topic.name) and deletes it."
                : "Clients of topic \(topic.name) have less time to be noticed.")
    }
}

struct RetireKeep: ParsableCommand, RetirementChange {
    static let configuration = CommandConfiguration(
        commandName: "keep", abstract: "Ends a retirement, and gives all access back.",
        discussion: """
            EXAMPLES:
              myelin retire keep payments.old
            """)

    @OptionGroup var topic: PortalTopicArgument
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func change(after history: [RetirementItem]) throws -> PortalChange {
        _ = try RetirementItem.underWay(history.first, of: topic.name)
        return change(("keep", "kept"), "topic \(topic.name)", topic.call(RetirementEndpoints.keepTopic))
    }
}

struct RetireRestore: ParsableCommand, RetirementChange {
    static let configuration = CommandConfiguration(
        commandName: "restore", abstract: "Makes a retired topic again from its archive.",
        discussion: """
            The records are copied in the background; `retire show` says when they are back.

            EXAMPLES:
              myelin retire restore payments.old
            """)

    @OptionGroup var topic: PortalTopicArgument
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func change(after history: [RetirementItem]) throws -> PortalChange {
        guard history.contains(where: { $0.step == .deleted }) else {
            throw Failure("there is no archive of a deleted topic \(topic.name)")
        }
        return change(("begin", "began"), "to restore \(topic.name)", topic.call(RetirementEndpoints.restoreTopic))
    }
}

struct RetirePurge: ParsableCommand, RetirementChange {
    static let configuration = CommandConfiguration(
        commandName: "purge", abstract: "Deletes the archive of a retired topic before its time.",
        discussion: """
            EXAMPLES:
              myelin retire purge payments.old --yes
            """)

    @OptionGroup var topic: PortalTopicArgument
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func change(after history: [RetirementItem]) throws -> PortalChange {
        guard history.contains(where: { [.deleted, .restored].contains($0.step) }) else {
            throw Failure("there is no archive of \(topic.name)")
        }
        return change(
            ("delete", "deleted"), "the archive of \(topic.name)", topic.call(RetirementEndpoints.deleteArchive),
            warning: "Topic \(topic.name) can never be restored from this archive again.")
    }
}
