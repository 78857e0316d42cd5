// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterSecurity
import Primitives
import Shard
import Testing
import WireProtocol

@Suite("the list of clients")
struct ClientListTests {
    private let world: ShardWorld
    private var clients: ShardClients { world.shard.clients }

    init() throws { world = try ShardWorld() }

    private func client(_ user: String) -> ClientIdentity {
        ClientIdentity(
            .user(user), by: .sasl(.scramSHA512), host: "2001:db8:1111:2222:3333:4444:5555:6666", listener: "SASL")
    }

    private func list(team: String? = nil) -> Admin.ClientListResponse {
        clients.report(.with { $0.teams = team.map { [$0] } ?? [] })
    }

    private func failLogin(as user: String, _ label: ClientLabel = ClientLabel()) {
        clients.note(
            AuditEvent(AuditEvent.login, by: client(user), at: world.wallClock, .failed, detail: "wrong_secret"), label)
    }

    @Test("a flood of client ids and failed logins pushes out no other team's clients")
    func flood() throws {
        for number in 0..<20 { _ = clients.row(of: client("early.app"), ClientLabel(clientID: "\(number)")) }
        for number in 0..<10_000 {
            clients.row(of: client("loud.app"), ClientLabel(clientID: "\(number)"))?.connectionCount += 1
            failLogin(as: "team\(number).app")
        }
        for number in 0..<20 { _ = clients.row(of: client("late.app"), ClientLabel(clientID: "\(number)")) }
        for team in ["early", "late"] { #expect(list(team: team).clients.count == 20 && !list(team: team).isCut) }
        #expect(list(team: "loud").cutTeams == ["loud"])
        let answer = Admin.ClientListResponse(merging: [list()])
        #expect(answer.clients.count == 2_000 && answer.clients.count { $0.team == "early" } == 20)
    }

    @Test("rates and waits are those of the last minute, and a refused client stays longest")
    func ageing() throws {
        let row = try #require(clients.row(of: client("shop.web"), ClientLabel(clientID: "web")))
        row.count(writtenBytes: 5_000)
        for _ in 0..<2 { row.throttle(by: .producerByteRate, forNanoseconds: 2_000_000_000, at: world.now) }
        for _ in 0..<3 { failLogin(as: "shop.till") }
        var answer = Admin.ClientListResponse(merging: [list(), list()]).clients
        #expect(answer.map(\.refusal?.count) == [6, nil] && answer[0].isLoginFailed)
        #expect(answer[1].writtenBytesPerSecond == 200 && answer[1].throttle?.milliseconds == 2_000)

        world.skip(milliseconds: 63_000)
        answer = Admin.ClientListResponse(merging: [list()]).clients
        #expect(
            answer[0].refusal?.lastMinuteCount == 0 && answer[1].writtenBytesPerSecond == 0 && answer[1].throttle == nil
        )
        world.skip(milliseconds: 15 * Milliseconds.minute)
        #expect(list().clients.map(\.user) == ["shop.till"] && !row.isListed)
        world.skip(milliseconds: Milliseconds.day)
        #expect(list().clients.isEmpty)
    }
}
