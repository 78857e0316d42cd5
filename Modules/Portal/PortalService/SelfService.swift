// SPDX-License-Identifier: Apache-2.0

package import Logging
package import Tenancy
internal import Transport
internal import UsageStore

/// What accounts do with the portal, whether through the API or the pages: a service for each subject, and what all of
/// them share.
package final class SelfService: Sendable {
    /// What the subjects keep from one call to the next. Each gets only its own.
    private struct States {
        let accounts: AccountService.State
        let usageSources: UsageSources
        let lake: LakeAccess?
        let sql: SQLService.State?
        let usage = UsageMemory()
        let adoption = AdoptionMemory()
        let costs = CostMetrics()
        let erasure = ErasureMemory()
        let postings = UseLimit(perSecond: 0.5, burst: 200)
    }

    /// Not visible to routes and pages, which reach rows only through the subjects' services.
    let store: TenancyStore
    /// Never empty. The first is the default for requests that name no environment.
    package let environments: [ClusterEnvironment]
    package let messenger: Messenger
    package let auditLog: AuditLog
    package let logger: Logger
    let alarms: JobAlarms
    private let states: States

    package var clock: PortalClock { store.clock }

    /// Applies stored decisions to the clusters.
    var provisioner: Provisioner { Provisioner(store: store, environments: environments) }

    package var accounts: AccountService { .init(service: self, state: states.accounts) }
    package var adoption: AdoptionService { .init(service: self, memory: states.adoption) }
    package var applications: ApplicationService { .init(service: self) }
    package var community: CommunityService { .init(service: self, postings: states.postings) }
    package var completeness: CompletenessService { .init(service: self) }
    package var contracts: ContractService { .init(service: self) }
    package var erasure: ErasureService { .init(service: self, memory: states.erasure) }
    package var grants: GrantService { .init(service: self) }
    package var groups: GroupService { .init(service: self) }
    package var handovers: HandoverService { .init(service: self) }
    package var home: HomeService { .init(service: self) }
    package var lake: LakeService { .init(service: self, access: states.lake) }
    package var ledger: LedgerService { .init(service: self, metrics: states.costs) }
    package var lineage: LineageService { .init(service: self) }
    package var notices: NoticeService { .init(service: self) }
    package var patterns: PatternService { .init(service: self) }
    package var platform: PlatformService { .init(service: self) }
    package var privacy: PrivacyService { .init(service: self) }
    package var products: ProductService { .init(service: self) }
    package var promotions: PromotionService { .init(service: self) }
    package var protection: ProtectionService { .init(service: self) }
    package var records: RecordService { .init(service: self) }
    package var regions: RegionService { .init(service: self) }
    package var requests: RequestService { .init(service: self) }
    package var residency: ResidencyService { .init(service: self) }
    package var retirement: RetirementService { .init(service: self) }
    package var schemas: SchemaService { .init(service: self) }
    package var search: SearchService { .init(service: self) }
    package var sql: SQLService { .init(service: self, state: states.sql) }
    package var tenants: TenantService { .init(service: self) }
    package var terms: TermsService { .init(service: self) }
    package var termsChanges: TermsChangeService { .init(service: self) }
    package var tier: TierService { .init(service: self) }
    package var topics: TopicService { .init(service: self) }
    package var trials: TrialService { .init(service: self) }
    package var usage: UsageService { .init(service: self, sources: states.usageSources, memory: states.usage) }
    package var useCases: UseCaseService { .init(service: self) }
    package var webhooks: WebhookService { .init(service: self) }

    package init(
        store: TenancyStore, environments: [ClusterEnvironment], signInRules: SignInRules, allowsRegistration: Bool,
        passwords: PasswordWorker, messenger: Messenger, lake: LakeAccess? = nil, logger: Logger
    ) {
        (self.store, self.environments, self.messenger, self.logger) = (store, environments, messenger, logger)
        auditLog = AuditLog(in: environments[0], logger: logger)
        alarms = JobAlarms(clock: store.clock)
        states = States(
            accounts: .init(signInRules: signInRules, allowsRegistration: allowsRegistration, passwords: passwords),
            usageSources: UsageSources(of: environments, logger: logger), lake: lake,
            sql: lake.map(SQLService.State.init))
    }

    package func environment(_ name: String?) throws -> ClusterEnvironment {
        guard let name else { return environments[0] }
        guard let found = environments.first(where: { $0.name == name }) else {
            throw TenancyRefusal.invalid(
                field: "environment", "is not known to this portal", validValue: environments[0].name)
        }
        return found
    }

    /// What a notice's path ends with, so that its page shows this environment.
    func pageQuery(for environment: ClusterEnvironment) -> String {
        environment.name == environments[0].name ? "" : "?environment=\(environment.name.formEncoded)"
    }
}
