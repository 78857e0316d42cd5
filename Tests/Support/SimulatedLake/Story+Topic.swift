// SPDX-License-Identifier: Apache-2.0

import Primitives

// What producers and brokers do to the topic.
extension Story {
    func produce(in site: Installation, daysAgo days: Int = 0) {
        let records = (0..<stage.number(in: 1...4)).map { _ in
            let person = stage.pick(people)
            let versionCount = site.cluster.schemas.versions.count
            let version = stage.chance(1, in: 5) ? stage.number(in: 0...versionCount - 1) : versionCount - 1
            lastTime = max(
                lastTime.advanced(byMilliseconds: 1),
                stage.now.advanced(byMilliseconds: Int64(-days * 86_400_000 - 100)))
            let record = ModelRecord(
                oracle.reader.records.count, of: "person-\(person)", at: lastTime, in: person % site.cluster.logs.count,
                of: site.cluster, version: stage.chance(1, in: 6) ? nil : version)
            if site !== self.site { record.removedAt = stage.now }
            oracle.reader.records[lastTime] = record
            site.cluster.logs[record.partition].append(record)
            return record
        }
        stage.tell(
            "produce \(records.map { $0.description + ($0.isTombstone ? " deleting" : "") }.joined(separator: ", "))")
    }

    /// Notes when records leave the topic, or come back.
    func changeLogs(_ change: () throws -> Void) rethrows {
        for record in site.cluster.records { record.removedAt = stage.now }
        try change()
        for record in site.cluster.records { record.removedAt = nil }
    }

    func trim() {
        let index = stage.number(in: 0...site.cluster.logs.count - 1)
        let log = site.cluster.logs[index]
        guard site.cluster.isCompacted, stage.chance(2, in: 3) else {
            let start = offset(in: log)
            stage.tell("trim partition \(index) to \(start)")
            return changeLogs { site.cluster.logs[index].trim(to: start) }
        }
        compact(index)
    }

    func compact(_ index: Int) {
        let log = site.cluster.logs[index]
        for record in log.records { record.isCompacted = log.records.last { $0.person == record.person } !== record }
        stage.tell("compact the records \(log.records.filter(\.isCompacted).map(\.number))")
        oracle.compactedRecords.formUnion(log.records.filter(\.isCompacted).map(\.number))
        stage.count(.compacted, log.records.count(where: \.isCompacted))
        changeLogs { site.cluster.logs[index].records.removeAll(where: \.isCompacted) }
    }

    func offset(in log: ModelLog) -> Int64 { Int64(stage.number(in: Int(log.start)...Int(log.end))) }

    func addPartition() {
        guard site.cluster.logs.count < 4 else { return }
        stage.tell("add a partition")
        stage.count(.partition)
        site.cluster.logs.append(ModelLog())
        produce(in: site)
    }

    /// Elects a replica that lacks the log's end, or the leader from before the last such election.
    func elect() {
        let index = stage.number(in: 0...site.cluster.logs.count - 1)
        let old = site.cluster.logs[index]
        var new = old
        if let former = formerLeaders[index], stage.chance(1, in: 2) {
            new = former
            new.records.removeAll { oracle.erasedPeople.contains($0.person) }
            new.trim(to: old.start)
        } else {
            new.truncate(to: offset(in: old))
        }
        elect(new, in: index)
        if stage.chance(1, in: 2) { produce(in: site) }
    }

    func elect(_ replica: ModelLog, in index: Int) {
        let old = site.cluster.logs[index]
        var new = replica
        new.elect(after: old.epoch)
        formerLeaders[index] = old
        stage.tell(
            "elect a leader of partition \(index) with \(new.start)..<\(new.end): records \(new.records.map(\.number))")
        changeLogs { site.cluster.logs[index] = new }
        if old.records.contains(where: { $0.removedAt != nil }) { stage.count(.election) }
    }

    func changeSchema() {
        var schemas = site.cluster.schemas
        var fields = schemas.latest
        let place = stage.number(in: 0...fields.count - 1)
        switch stage.number(in: 0...4) {
        case 0 where fields.count > 1:
            fields.remove(at: place)
            stage.count(.dropped)
        case 1:
            fields[place].names.append(schemas.newField().name)
            stage.count(.renamed)
        case 2:
            fields[place].isTagged = true
            stage.count(.tagged)
        case 3:
            fields[place] = schemas.newField(replacing: fields[place])
            fields[place].isTagged = stage.chance(1, in: 2)
            stage.count(.dropped)
        default: fields.append(schemas.newField())
        }
        schemas.register(fields)
        site.cluster.schemas = schemas
        oracle.masksChangedAt = stage.now
        stage.tell("register \(fields.map { $0.names.joined(separator: ">") + ($0.isTagged ? " tagged" : "") })")
        if stage.chance(2, in: 3) { produce(in: site) }
    }
}
