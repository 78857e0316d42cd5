// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import Hummingbird
internal import Ledger
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Transport

/// Writes every change, sign-in and refusal to the audit log before it is answered, whatever its route or form.
///
/// While the portal could not keep the entry, it refuses a change, and withholds the data of a read that it records.
struct AuditedRequests: RouterMiddleware {
    typealias Context = PortalContext

    private static let resourceCountMax = 20
    private static let textLengthMax = 200
    /// Leaves room for the plans of a price book.
    private static let detailLengthMax = 3_000
    /// Rows that only the portal itself can make sense of.
    private static let unnamedKinds: Set = [
        "books", "deleted-topic", "derived-key", "derived-reading", "derived-retry", "former-masks", "import", "link",
        "lost-topic", "mail",
        "message",
        "milestone",
        "notice", "privacy-subjects", "provider-session", "resending", "schema-bookmark", "tenure", "topic-fields",
    ]
    /// The fields whose values are recorded. Of all others, which may hold a secret, only the name is.
    private static let shownFields = priceFields.union([
        "application", "classification", "cleanup.policy", "decision", "environment", "isDisabled", "isPlatformAdmin",
        "isPrivacyOfficer", "keepForEver", "kind", "loss", "masked", "maskedFields", "masks",
        "myelin.residency", "name", "operation", "partitions", "plan", "region",
        "residency", "retention.ms", "role",
        "team",
        "tenant", "to",
        "topic",
    ])
    private static let priceFields = Set(Meter.allCases.flatMap { [$0.rawValue, $0.unitField] })
        .union(["currency", "from", "minimum", "mode", "month", "plans"])

    let service: SelfService
    /// The tool that an agent has called. Its request is recorded even if it only reads.
    var tool: String?

    /// Notes the fields of a request's body.
    static func note(fields: [(name: String, value: String)]) {
        let texts = fields.filter { $0.name != "csrf" }.prefix(resourceCountMax).map { name, value in
            guard shownFields.contains(name) else { return short(name) }
            return "\(name)=\(short(value, to: detailLengthMax))"
        }
        RequestTrail.note { $0.fields = texts }
    }

    func handle(
        _ request: Request, context: PortalContext, next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        do {
            return try await record(request, context: context, next: next)
        } catch let obstacle as AuditUnavailable {
            return try Problem(obstacle, of: request, logger: service.logger).response()
        }
    }

    /// - Throws: `AuditUnavailable` in place of a response.
    func record(
        _ request: Request, context: PortalContext, next: (Request, PortalContext) async throws -> Response
    ) async throws -> Response {
        if !request.isSafe, let obstacle = await service.auditLog.obstacle { throw obstacle }
        let (result, facts) = await RequestTrail.following { try await next(request, context) }
        let status = (try? result.get().status.code) ?? 500
        if let route = context.endpointPath, route.hasPrefix("/"), let outcome = outcome(of: request, status, facts) {
            let call = tool.map { "MCP \($0)" } ?? "\(request.method.rawValue) \(route)"
            var action = PortalAction(host: context.host, action: facts.isSignIn ? "Login" : call, outcome: outcome)
            // People type their password into the field for the address, too.
            action.person =
                facts.account?.email ?? facts.program ?? facts.claimedEmail.flatMap {
                    $0.contains("@") || !facts.isSignIn ? Self.short($0) : nil
                } ?? ""
            action.personID = facts.account.map { "\($0.email)/\($0.createdAt.rawValue)" } ?? ""
            action.resources = resources(context.parameters, facts.rows)
            let environment = request.uri.queryParameters["environment"].map { "environment=\(Self.short($0))" }
            // A form that is refused is shown again, with the status of any page.
            let answer = outcome != .done && status == 200 ? Self.words(for: facts.refusal) : "status \(status)"
            let retry = facts.isRetry ? "retry of an earlier request" : nil
            let emergency = facts.emergencySession == nil ? nil : "emergency access"
            let parts =
                [facts.isSignIn ? call : nil, emergency, answer, retry, environment].compactMap(\.self) + facts.fields
            action.detail = Self.short(parts.joined(separator: ", "), to: Self.detailLengthMax)
            await service.auditLog.write(action)
            let handsOutData = status < 400 && facts.rows.isEmpty && (tool != nil || facts.isDisclosure)
            if handsOutData, let obstacle = await service.auditLog.obstacle { throw obstacle }
        }
        // A change that is stored has to be reported as done.
        if let obstacle = facts.auditObstacle, facts.rows.isEmpty { throw obstacle }
        return try result.get()
    }

    /// nil for a request that is not recorded, because it only reads and was let in.
    private func outcome(of request: Request, _ status: Int, _ facts: RequestTrail.Facts) -> PortalAction.Outcome? {
        if facts.isSignIn { return status < 400 ? .done : .failed }
        if [401, 403, 429].contains(status) { return .denied }
        if tool != nil || facts.isDisclosure { return status < 400 ? .done : .failed }
        if request.isSafe { return nil }
        if case .forbidden? = facts.refusal { return .denied }
        if status >= 400 { return facts.isDryRun ? nil : .failed }
        if !facts.rows.isEmpty { return facts.refusal == nil ? .done : .failed }
        if request.uri.path.hasPrefix("/api/") || facts.program != nil { return facts.isDryRun ? nil : .done }
        // A form that has done its work leads to another page. Otherwise it is shown again, or asks for a sign-in.
        if status >= 300, facts.account == nil { return .denied }
        return facts.isDryRun ? nil : status >= 300 ? .done : .failed
    }

    /// What the path names, and the rows that were changed, without the name of the audit log's own cluster.
    private func resources(_ parameters: Parameters, _ rows: [RowKey]) -> [String] {
        let named = parameters.map { key, value in
            // The pages say "team" where the API and the rows say "tenant".
            "\(key == "team" ? Tenant.kind : String(key)):\(Self.short(String(value).percentDecoded ?? String(value)))"
        }
        let own = "\(service.environments[0].name)/"
        let changed = rows.filter { !Self.unnamedKinds.contains($0.kind) }.map { row in
            "\(row.kind):\(Self.short(row.id.dropFirst(row.id.hasPrefix(own) ? own.count : 0)))"
        }
        var seen: Set<String> = []
        return Array((named + changed).filter { seen.insert($0).inserted }.prefix(Self.resourceCountMax))
    }

    /// Leaves out the refusal's message, which may quote what was typed.
    private static func words(for refusal: TenancyRefusal?) -> String {
        guard case .invalid(let field, _, _)? = refusal else { return "form refused" }
        return "form refused at \(short(field))"
    }

    private static func short(_ text: some StringProtocol, to lengthMax: Int = textLengthMax) -> String {
        String(String.UnicodeScalarView(text.unicodeScalars.prefix(lengthMax)))
    }
}
