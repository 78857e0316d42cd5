// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import PortalAPI
import Primitives
import WireProtocol

/// One cluster as an account sees it through the portal.
struct TeamSession: ClusterSession {
    static let leaderIsSilent = RPCError(.unavailable, "the partition's leader does not answer")

    let portal: PortalSession
    let options: TeamOptions
    let connection: ConnectionOptions
    let firstViews = FirstViews()

    var place: String {
        options.environment.map { "the environment \($0) of the portal at \(portal.url)" }
            ?? "the portal at \(portal.url)"
    }

    var unknownFields: Set<String> {
        [
            // Topics, partitions and settings.
            "mirror", "copies", "partitionEpoch", "eligibleLeaderReplicas", "offlineReplicas", "addingReplicas",
            "removingReplicas", "logEndOffset", "logDirectory", "type", "documentation", "validValues", "synonyms",
            // Groups and members.
            "coordinatorId", "generation", "protocolType", "protocolName", "groupInstanceId", "isClassic",
            "subscribedTopics", "subscribedPattern", "blocksRebalance", "obstacles",
        ]
    }

    /// A call in the chosen environment.
    func call<Body, Answer>(
        _ endpoint: Endpoint<Body, Answer>, _ names: String..., body: Body? = nil
    ) -> PortalCall<Answer> {
        PortalCall(endpoint, names: names, query: ["environment": options.environment], body: body)
    }

    func explainingFailures(on console: Console, _ body: () async throws -> Void) async throws {
        defer { portal.tellUnknownWords(on: console) }
        do {
            try await body()
        } catch let refusal as PortalRefusal {
            throw Failure(refusal.error)
        } catch let failure as Failure {
            throw addingOptions(to: failure)
        }
    }

    /// Asks for one item after the other. A refusal becomes the error of its item.
    func each<Item, Outcome>(
        of items: [Item], _ ask: (Item) async throws -> Outcome, failed: (Item, RPCError) -> Outcome
    ) async throws -> [Outcome] {
        var outcomes: [Outcome] = []
        for item in items {
            do {
                outcomes.append(try await ask(item))
            } catch let refusal as PortalRefusal {
                outcomes.append(failed(item, refusal.error))
            } catch let error as RPCError {
                outcomes.append(failed(item, error))
            }
        }
        return outcomes
    }

    func failure(_ error: RPCError, about subject: Subject) async -> Failure {
        // The portal may also miss something else, such as the environment.
        guard !error.reason.isEmpty else {
            return Failure(error, name: subject.name, subject: subject.text)
        }
        switch subject {
        case .topic(let name):
            let names = (try? await ownTopics(counted: false))?.map(\.name) ?? []
            let nearest = names.first { $0.hasSuffix(".\(name)") } ?? Spelling.nearest(to: name, among: names)
            return missing(subject, nearest, list: "myelin topic list")
        case .group(let id):
            let ids = (try? await listGroups(states: [], types: []))?.groups.map(\.groupID) ?? []
            return missing(subject, Spelling.nearest(to: id, among: ids), list: "myelin group list")
        case .transaction, .other: return Failure(error, name: subject.name, subject: subject.text)
        }
    }

    func addingOptions(to failure: Failure) -> Failure {
        let given = [("portal", options.portal), ("environment", options.environment), ("profile", connection.profile)]
        let words = given.compactMap { name, value in value.map { " --\(name) \($0.quoted)" } }.joined()
        let advice = failure.advice.map { line in
            ["topic", "group", "schema"].contains { line.contains(": myelin \($0) list") } ? line + words : line
        }
        return Failure(failure.message, advice: advice, status: failure.status)
    }
}

extension PortalRefusal {
    /// The refusal as the documents of commands show errors.
    var error: RPCError {
        let code: RPCErrorCode =
            switch problem.code {
            case .notFound: .notFound
            case .alreadyExists: .alreadyExists
            case .forbidden: .unauthorized
            case .invalidValue, .malformed: .invalidRequest
            case .rateLimited: .overloaded
            case .unavailable: .unavailable
            case .internalError: .internalFault
            default: .refused
            }
        let reasons = ["topic": "UNKNOWN_TOPIC_OR_PARTITION", "consumer group": "GROUP_ID_NOT_FOUND"]
        let reason = code == .notFound ? problem.resource.flatMap { reasons[$0] } : nil
        return RPCError(
            code, problem.detail, remedy: remedy(validValue: problem.validValue ?? ""), reason: reason ?? "")
    }
}

extension ViolationView {
    var error: RPCError { RPCError(.invalidRequest, "'\(field)' \(rule)", remedy: remedy(validValue: validValue)) }
}

private func remedy(validValue: String) -> String { validValue.isEmpty ? "" : "A valid value: \(validValue)" }
