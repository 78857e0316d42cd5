// SPDX-License-Identifier: Apache-2.0

import Primitives
import SimulatedCluster
import Tenancy

// What the topic's owner does in the portal.
extension Story {
    func changeMasks() {
        let masks = site.cluster.masks
        let name =
            !masks.isEmpty && stage.chance(1, in: 2) ? stage.pick(masks) : stage.pick(site.cluster.schemas.latest).name
        setMasks(Set(masks).symmetricDifference([name]).sorted())
    }

    func setMasks(_ masks: [String]) {
        guard var topic = site.rows.entry?.topic else { return }
        stage.tell("mask \(masks)")
        topic.maskedFields = masks
        site.cluster.masks = masks
        oracle.everListedMasks += masks
        oracle.masksChangedAt = stage.now
        site.decide { $0.put(topic) }
    }

    /// Accepts the loss for which the table waits, or withdraws its masks.
    func decide() throws {
        guard let entry = site.rows.entry, let loss = entry.openLoss else { return }
        guard stage.chance(1, in: 3) else { return try accept() }
        stage.count(.lossAvoided)
        guard !loss.learnedMasks.isEmpty else {
            return setMasks(site.cluster.masks.filter(entry.head.maskedFields.contains))
        }
        stage.tell("withdraw \(loss.learnedMasks)")
        oracle.hasWithdrawnLearnedMasks = true
        try site.decide {
            try $0.lake.withdraw(learnedMasks: loss.learnedMasks, of: Stage.topic, in: Stage.environment, by: admin)
        }
    }

    func accept() throws {
        guard let loss = site.rows.entry?.openLoss else { return }
        stage.tell("accept \(loss.name): \(loss.text(namingColumns: true))")
        oracle.acceptedCounts = loss.columns
        try site.decide { try $0.lake.acceptLoss(loss.name, of: Stage.topic, in: Stage.environment, by: admin) }
    }

    /// - Parameter wait: Lasts for as long as the brokers take.
    func erase(during wait: () async throws -> Void) async rethrows {
        let place = site.cluster.orders.count
        let person = "person-\(exchange(&people[stage.number(in: 0...3)], with: 104 + place))"
        let order = ModelCluster.Order(
            id: "order-\(place)", person: person, time: stage.now, ends: site.cluster.logs.map(\.end))
        stage.tell("erase \(person) by \(order.id)")
        site.cluster.orders.append(order)
        oracle.erasedPeople.insert(person)
        noteOrders()
        try await wait()
        stage.tell("the brokers have erased \(person)")
        site.cluster.orders[place].hasFound = site.cluster.records.contains { $0.person == person }
        site.cluster.orders[place].isRunning = false
        changeLogs {
            for index in site.cluster.logs.indices {
                site.cluster.logs[index].records.removeAll { $0.person == person }
            }
        }
    }

    func noteOrders() {
        site.decide { draft in
            for order in site.cluster.orders {
                let row = Erasure(
                    order.id, of: Stage.topic, in: Stage.environment, subjectCount: 1, reference: "", by: admin.email,
                    at: order.time)
                if order.isCertified { draft.delete(row) } else { draft.put(row) }
            }
        }
    }

    /// Changes the table's retention, or lets a day pass.
    func age() async throws {
        let isSet = site.rows.entry?.table.retentionDays != nil
        guard !isSet || stage.chance(1, in: 2) else { return await skip(.minutes(24 * 60)) }
        let days = stage.number(in: (isSet ? 0 : 1)...2)
        stage.tell("set the retention to \(days) days")
        try set(LakeOptions(retentionDays: days))
    }

    func switchCurrent() throws {
        let isOn = site.rows.entry?.table.current == true
        stage.tell("switch the current state \(isOn ? "and the retention off" : "on")")
        try set(LakeOptions(current: !isOn, retentionDays: isOn ? 0 : nil))
    }

    func set(_ options: LakeOptions) throws {
        try site.decide { try $0.lake.set(options, of: Stage.topic, in: Stage.environment, by: admin) }
    }
}
