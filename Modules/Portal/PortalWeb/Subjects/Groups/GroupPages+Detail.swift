// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

// One consumer group: whether it keeps up, and why not.
extension GroupPages {
    var groupPages: [PageRoute] {
        [.get(GroupPath.page(":group"), showGroup), .post(GroupPath.delete(":group"), deleteGroup)]
    }

    @Sendable private func showGroup(_ visit: Visit) async throws -> PageAnswer {
        let seen = try await service.groups.group(try visit.groupName(), in: visit.environment, for: visit.account)
        let (group, environment) = (seen.status, seen.status.environment)
        var head = PageHead(
            heading: group.name,
            tags: (group.kind == .share ? [Tag("Share group")] : []) + environmentTags(environment),
            note: seen.tenant.map { "Team \($0)" } ?? "No team",
            intro: seen.role == nil ? "You see only its lag in the topics of your teams." : "")
        let derived = seen.role == nil ? nil : try await service.groups.derivedTopic(of: seen)
        if let derived {
            let path = DerivedPath.page(derived.name, of: derived.tenant)
            head.mainAction = PageLink("Open derived topic", href(path, in: environment))
        } else if seen.mayEdit {
            head.mainAction = PageLink("Replay", href(GroupPath.replay(of: group.name), in: environment))
        }
        head.buttons += try await frame.additions(to: .group(seen), visit).buttons
        let isMember = seen.role != nil
        let next = isMember ? await nextRecordPanel(of: group, maySkip: seen.mayEdit && derived == nil, visit) : nil
        let stuck = (isMember ? group.stuckPlace : nil).map {
            PageLink("Show the record", nextRecordHref(of: group, topic: $0.topic, partition: $0.partition))
        }
        let present = Stack([
            Self.staleWarning([group]), Tiles(group.facts),
            Callout(group.explanation, group.tone, link: stuck), group.uncommittedNote, group.migrationNote,
        ])
        let letters = try await deadLetterPanel(of: seen.tenant ?? "", about: [], in: environment, visit)
        let details = Stack([
            partitionsPanel(of: group, linksRecords: isMember), seen.role == nil ? nil : group.membersPanel,
        ])
        let path = href(GroupPath.page(group.name), in: environment)
        let moved = Callout(
            (visit.values["moved"] == "letter"
                ? "The record is in the dead-letter topic, and the group has moved past it."
                : "The offsets have moved.")
                + (group.members.isEmpty ? " Start the consumers again." : ""), .good)
        let parts: [(any PageContent)?] = [
            visit.values.filled("moved") != nil ? moved : nil,
            Refreshing(id: "lag", from: path, everySeconds: 10, present), next,
            Panel(lagOf: group.topics.map { ($0.name, $0) }, at: path, visit),
            Refreshing(id: "partitions", from: path, everySeconds: 10, details),
            seen.role == nil ? nil : settingsPanel(of: group), letters,
            seen.mayEdit && derived == nil && group.members.isEmpty ? deletion(of: group, visit) : nil,
        ]
        return .page(PageView(head, at: .groups, parts))
    }

    @Sendable private func deleteGroup(_ visit: Visit) async throws -> PageAnswer {
        let name = try visit.groupName()
        try visit.requireConfirmation(of: name)
        try await service.groups.delete(name, in: visit.environment, by: visit.account)
        return .seeOther(GroupPath.list.with("environment", visit.environment), .deleted)
    }

    private func partitionsPanel(of group: GroupStatus, linksRecords: Bool) -> Panel {
        let isShare = group.kind == .share
        var readers: [String: [String]] = [:]
        for member in group.members {
            for (topic, indices) in member.assignment {
                for index in indices {
                    readers["\(topic)/\(index)", default: []].append(
                        member.clientID.isEmpty ? "a member" : member.clientID)
                }
            }
        }
        let partitions = group.topics.flatMap { topic in topic.partitions.map { (topic: topic.name, lag: $0) } }
        let rows = partitions.sorted { $0.lag.lag ?? 0 > $1.lag.lag ?? 0 }.map { topic, lag -> [TableView.Cell] in
            let age = lag.lagMilliseconds ?? 0
            let reader = readers["\(topic)/\(lag.index)"].map {
                $0.count == 1 ? $0[0] : "\($0.count) members"
            }
            let next =
                linksRecords && lag.lag ?? 0 > 0 ? nextRecordHref(of: group, topic: topic, partition: lag.index) : nil
            var cells: [TableView.Cell] = [
                .init(topic, href: href(GroupPath.consumers(of: topic), in: group.environment)),
                .init("\(lag.index)"),
                .init(lag.lag.map(Wording.grouped) ?? "–"),
                .init(age < 1_000 ? "–" : Wording.duration(milliseconds: age), isWarning: age >= 60_000),
                .init(lag.committed.map { "\($0)" } ?? "nothing", href: next),
                .init(lag.end.map { "\($0)" } ?? "no leader"),
            ]
            if isShare { cells.insert(.init(lag.inFlightCount.map(Wording.grouped) ?? "–"), at: 3) }
            return cells + [.init(reader ?? "–")]
        }
        let figures = isShare ? ["In flight", "Time lag", "Start offset"] : ["Time lag", "Committed offset"]
        let captions = ["Partition", "Lag"] + figures + ["End offset"]
        return Panel(
            title: "Partitions", text: rows.isEmpty ? "It reads no topic." : nil,
            table: TableView(columns: [.text("Topic")] + captions.map { .figure($0) } + [.text("Consumer")], rows: rows)
        )
    }

    /// Nil for a classic group, whose clients hold all its settings.
    private func settingsPanel(of group: GroupStatus) -> Panel? {
        guard group.kind != .classic else { return nil }
        let rows = group.settings.sorted { $0.key < $1.key }.map { name, value -> [TableView.Cell] in
            let topic = value == group.deadLetterTopic ? href(TopicPath.page(value), in: group.environment) : nil
            return [.init(name), .init(value, href: topic)]
        }
        let others = rows.isEmpty ? "It has the cluster’s defaults." : "All others have the cluster’s defaults."
        let skips = group.kind == .share && group.deadLetterTopic == nil
        let letters = skips ? " Without a dead-letter topic, it skips the records that it rejects or gives up." : ""
        return Panel(
            title: "Settings",
            text: "\(others)\(letters) An application of the team can change them with its key, through Kafka’s "
                + "admin client.", table: TableView(columns: [.text("Setting"), .text("Value")], rows: rows))
    }

    private func deletion(of group: GroupStatus, _ visit: Visit) -> ActionView {
        ActionView(
            csrf: visit.session.csrfToken, does: "Delete the group",
            consequence: "Its offsets are gone. A consumer that comes back begins where "
                + "\(group.kind == .share ? "the group’s share." : "its ")auto.offset.reset says.",
            button: "Delete \(group.name)", href: href(GroupPath.delete(group.name), in: group.environment),
            isDanger: true,
            fields: [.confirmation(of: group.name)])
    }
}

extension GroupStatus {
    fileprivate var facts: [Fact] {
        let inFlight = kind == .share ? "\(Wording.grouped(inFlightCount)) in flight" : "in all its partitions"
        var age = "age of the oldest unread record"
        if case .catchingUp(let seconds) = cause {
            age = "caught up in about \(Wording.duration(milliseconds: seconds * 1_000))"
        }
        return [
            Fact(
                fact: "Lag", figure: cause == .unknown ? "–" : Wording.grouped(lag), meaning: inFlight,
                unit: lag == 1 ? "record" : "records"),
            Fact(
                fact: "Time lag", figure: behind ?? (cause == .unknown ? "–" : "< 1 second"), meaning: age,
                isWarning: cause.needsAttention),
            Fact(
                "Consumed", recordsPerSecond: presentRates?.read,
                average: rates.map { ("recent average", Throughput(perSecond: $0.read)) }),
            Fact(
                "Produced", recordsPerSecond: presentRates?.written,
                average: rates.map { ("recent average", Throughput(perSecond: $0.written)) }),
            Fact(fact: "Members", figure: "\(members.count)", meaning: "state: \(state)"),
        ]
    }

    fileprivate var migrationNote: Callout? {
        let count = members.count(where: \.isClassic)
        guard count > 0 else { return nil }
        return Callout(
            "It is moving to the consumer protocol: \(count) of \(members.count) members still "
                + "\(count == 1 ? "uses" : "use") the classic one.", .neutral)
    }

    fileprivate var uncommittedNote: Callout? {
        let counts = partitions.map(\.uncommittedCount).filter { $0 > 0 }
        guard !counts.isEmpty else { return nil }
        let (records, places) = (
            Wording.count(counts.clampedSum(), "record"), Wording.count(counts.count, "partition")
        )
        return Callout("The lag leaves out \(records) in \(places) where the group has committed nothing.", .neutral)
    }

    fileprivate var membersPanel: Panel? {
        let rows = members.map { member -> [TableView.Cell] in
            let reads = member.assignment.sorted { $0.key < $1.key }.map { topic, indices in
                "\(topic): \(indices.map { "\($0)" }.joined(separator: ", "))"
            }
            return [
                .init(member.clientID, note: member.id), .init(member.host),
                .init(reads.isEmpty ? "none" : reads.joined(separator: "; ")),
            ]
        }
        let text =
            kind == .consumer ? "They use the consumer protocol, in which the broker assigns the partitions." : nil
        return TableView(columns: [.text("Client"), .text("Host"), .text("Partitions")], rows: rows)
            .map { Panel(title: "Members", text: text, table: $0) }
    }
}
