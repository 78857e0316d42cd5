// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Consensus
internal import Metadata
internal import Primitives

/// A command that waits to be decided.
struct WaitingCommand {
    let decide: (ControllerState, inout Entropy) -> DecidedCommand
    let refuse: (SubmitRefusal) -> Void
    let clockReport: (broker: NodeID, time: Timestamp)?

    /// - Parameter reply: Also receives the offset that an image must reach to include the command's records.
    init<Command: ControllerCommand>(
        _ command: Command, validateOnly: Bool,
        reply: @escaping (Result<Command.Outcome, SubmitRefusal>, Offset) -> Void
    ) {
        let refuse: (SubmitRefusal) -> Void = { reply(.failure($0), .zero) }
        self.refuse = refuse
        clockReport = validateOnly ? nil : command.clockReport
        decide = { state, entropy in
            let decision = command.decide(on: state, using: &entropy)
            // Captures only the outcome, so that the decision's image is not kept alive until the answer.
            let outcome = decision.outcome
            return DecidedCommand(
                records: validateOnly ? [] : decision.records, image: validateOnly ? nil : decision.image,
                contact: validateOnly ? nil : decision.contact,
                answer: CommandAnswer(succeed: { reply(.success(outcome), $0) }, refuse: refuse))
        }
    }
}

/// A command after its decision.
struct DecidedCommand {
    let records: [MetadataRecord]
    /// The image after `records`, if the decision has already built it.
    let image: MetadataImage?
    let contact: BrokerContact?
    let answer: CommandAnswer
}

/// The callbacks of a decided command. Exactly one of them is called.
struct CommandAnswer {
    /// Receives the offset that an image must reach to include the command's records.
    let succeed: (Offset) -> Void
    let refuse: (SubmitRefusal) -> Void
}

/// Commands that were decided together and wait for the same event. Flights are answered in the order they started.
struct Flight {
    enum Awaited {
        /// Waits for the commands' records to be committed.
        case proposal(Proposal)
        /// The commands wrote nothing, and wait for confirmation that this controller still led after deciding them.
        case confirmation(RaftTicket)
        /// The records are committed.
        case committed
        /// The leadership is confirmed.
        case confirmed
    }

    var awaited: Awaited
    let answers: [CommandAnswer]

    var hasLanded: Bool {
        switch awaited {
        case .proposal, .confirmation: false
        case .committed, .confirmed: true
        }
    }
}

/// Records on their way into the log, and the metadata that they lead to.
struct Proposal {
    let base: Offset
    let end: Offset
    let image: MetadataImage
    let delta: MetadataDelta
    let recordCount: Int
}

/// The metadata including all decided records, committed or not. Only the active controller has it.
struct Speculation {
    var image: MetadataImage
    var sessions: BrokerSessions
}
