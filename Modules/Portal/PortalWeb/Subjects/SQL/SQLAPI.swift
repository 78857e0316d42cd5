// SPDX-License-Identifier: Apache-2.0

internal import Hummingbird
internal import NIOCore
internal import PortalAPI
internal import PortalService
internal import Tenancy

struct SQLAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(SQLEndpoints.run, use: run)
            .asQuery()
            .offered(on: SQLPath.page, by: "sql")
    }

    private func run(_ call: Call, _ query: NewQuery) async throws -> Either<OK<QueryAnswer>, CSVFile> {
        let format = try call.choice(AnswerFormat.self, .answerFormat)
        do {
            guard format != .csv else {
                let export = try await service.sql.export(
                    query, in: call.query(.environment), for: call.account, from: call.host)
                return .second(CSVFile(export))
            }
            let answer = try await service.sql.answer(
                query, in: call.query(.environment),
                byteCountMax: call.number(.maxBytes, in: 1_000...16_000_000) ?? SQLService.answerByteCountMax,
                for: call.account, from: call.host)
            return .first(OK(answer))
        } catch let denial as TableDenied {
            let topic = denial.topic.name
            throw TenancyRefusal.forbidden(
                needs: "access to topic '\(topic)'. Ask for it: myelin request access me \(topic) --purpose TEXT")
        }
    }
}

extension CSVFile {
    /// After a failure, the body lacks its last chunk, so no client takes it for the whole file.
    init(_ export: QueryExport) {
        let body = ResponseBody { writer in
            try await export.write { try await writer.write(ByteBuffer(bytes: $0)) }
            try await writer.finish(nil)
        }
        self.init(name: "query.csv", body: body)
        let byHeader = Dictionary(grouping: export.tables) {
            $0.isCurrentState == true ? SQLEndpoints.statesHeader : SQLEndpoints.topicsHeader
        }
        headers = byHeader.mapValues { $0.map(\.topic).joined(separator: ",") }
    }
}
