// SPDX-License-Identifier: Apache-2.0

package import Logging
package import Settings
internal import Synchronization
package import Tenancy
internal import UsageStore

/// Composes the portal's services once, for routes, pages and jobs. No service holds it.
package final class SelfService: Sendable {
    package let context: ServiceContext
    /// Those of the process, in which a feature finds its own.
    package let settings: BrokerSettings
    let alarms: JobAlarms
    /// Set once, at the end of `init`, because the features' services are made from the finished core.
    private let featureServices = Mutex<[any FeatureServices]>([])

    package let accounts: AccountService
    package let applications: ApplicationService
    package let batches: BatchService
    package let clients: ClientService
    package let clusters: ClusterService
    package let completeness: CompletenessService
    package let contracts: ContractService
    package let derivedProtection: DerivedProtectionService
    package let derived: DerivedService
    package let erasure: ErasureService
    package let grants: GrantService
    package let groups: GroupService
    package let handovers: HandoverService
    package let home: HomeService
    package let identities: IdentityService
    package let inference: InferenceService
    package let lake: LakeService
    package let ledger: LedgerService
    package let lineage: LineageService
    package let map: MapService
    package let notices: NoticeService
    package let patterns: PatternService
    package let platform: PlatformService
    package let privacy: PrivacyService
    package let products: ProductService
    package let promotions: PromotionService
    package let protection: ProtectionService
    package let records: RecordService
    package let flink: FlinkService
    package let flinkJobs: FlinkJobService
    package let regions: RegionService
    package let requests: RequestService
    package let residency: ResidencyService
    package let retirement: RetirementService
    package let savings: SavingsService
    package let schemas: SchemaService
    package let search: SearchService
    package let sinks: SinkService
    package let sql: SQLService
    package let tenants: TenantService
    package let terms: TermsService
    package let termsChanges: TermsChangeService
    package let tier: TierService
    package let topics: TopicService
    package let transfers: TransferService
    package let trials: TrialService
    package let usage: UsageService
    package let webhooks: WebhookService
    package let teamTokens: TeamTokenService

    /// Not visible to routes and pages, which reach rows only through the subjects' services.
    var store: TenancyStore { context.store }
    package var features: [any FeatureServices] { featureServices.withLock { $0 } }
    package var tokenVerifier: (any TokenVerifier)? { features.lazy.compactMap(\.tokenVerifier).first }
    package var featureRules: [any FeatureRules] { store.features }
    package var clock: PortalClock { context.clock }
    package var environments: [ClusterEnvironment] { context.environments }
    package var messenger: Messenger { context.messenger }
    package var auditLog: AuditLog { context.auditLog }
    package var logger: Logger { context.logger }

    package init(
        store: TenancyStore, environments: [ClusterEnvironment], signInRules: SignInRules,
        registration: AccountRegistration, provider: IdentityProviderSettings? = nil,
        passwords: PasswordWorker, messenger: Messenger, lake lakeAccess: LakeAccess? = nil,
        features: [any FeatureServices.Type], searchedPages: @escaping @Sendable (Account) -> [SearchHit] = { _ in [] },
        settings: BrokerSettings = BrokerSettings(), logger: Logger
    ) throws {
        self.settings = settings
        context = ServiceContext(store: store, environments: environments, messenger: messenger, logger: logger)
        alarms = JobAlarms(clock: store.clock)

        // A service can be given only those above it, so a cycle does not compile.
        accounts = AccountService(
            context: context,
            state: .init(
                signInRules: signInRules, registration: registration,
                provider: provider.map { IdentityProvider($0, clock: store.clock, logger: logger) },
                passwords: passwords))
        clients = ClientService(context: context)
        clusters = ClusterService(context: context)
        erasure = ErasureService(context: context, memory: ErasureMemory())
        grants = GrantService(context: context)
        derivedProtection = DerivedProtectionService(context: context)
        protection = ProtectionService(context: context, derivedProtection: derivedProtection)
        residency = ResidencyService(context: context)
        retirement = RetirementService(context: context)
        search = SearchService(
            context: context, menuPages: searchedPages, featureSources: features.flatMap { $0.searchSources })
        sinks = SinkService(context: context)
        terms = TermsService(context: context)
        usage = UsageService(
            context: context, sources: UsageSources(of: environments, logger: logger), memory: UsageMemory())
        webhooks = WebhookService(context: context)
        teamTokens = TeamTokenService(context: context, rules: signInRules)
        tenants = TenantService(context: context, accountService: accounts)
        applications = ApplicationService(context: context, tenantService: tenants, usageService: usage)
        identities = IdentityService(context: context, applicationService: applications, tenantService: tenants)
        topics = TopicService(
            context: context, protectionService: protection, tenantService: tenants, termsService: terms)
        completeness = CompletenessService(context: context, termsService: terms, topicService: topics)
        ledger = LedgerService(context: context, topicService: topics, usageService: usage, metrics: CostMetrics())
        requests = RequestService(
            context: context, grantService: grants, protectionService: protection, termsService: terms,
            topicService: topics)
        schemas = SchemaService(
            context: context, termsService: terms, topicService: topics, usageService: usage, lake: lakeAccess)
        patterns = PatternService(
            context: context, applicationService: applications, grantService: grants, requestService: requests,
            schemaService: schemas, tenantService: tenants)
        platform = PlatformService(context: context, ledgerService: ledger, usageService: usage)
        products = ProductService(
            context: context, grantService: grants, ledgerService: ledger, requestService: requests,
            termsService: terms, usageService: usage)
        promotions = PromotionService(context: context, schemaService: schemas, topicService: topics)
        records = RecordService(
            context: context, derivedProtection: derivedProtection, schemaService: schemas, topicService: topics)
        regions = RegionService(context: context, requestService: requests)
        savings = SavingsService(context: context, ledgerService: ledger, topicService: topics, usageService: usage)
        tier = TierService(context: context, ledgerService: ledger, topicService: topics)
        batches = BatchService(context: context, recordService: records, quotas: ProduceQuotas())
        contracts = ContractService(
            context: context, completenessService: completeness, productService: products, schemaService: schemas,
            termsService: terms, topicService: topics)
        inference = InferenceService(context: context, recordService: records, schemaService: schemas)
        flink = FlinkService(
            context: context, applicationService: applications, inferenceService: inference, recordService: records)
        groups = GroupService(context: context, recordService: records, topicService: topics)
        transfers = TransferService(
            context: context, batchService: batches, groupService: groups, protectionService: protection,
            recordService: records, topicService: topics)
        handovers = HandoverService(
            context: context, applicationService: applications, productService: products, tenantService: tenants,
            termsService: terms, topicService: topics)
        lake = LakeService(
            context: context, productService: products, recordService: records, termsService: terms, access: lakeAccess,
            queryMeter: QueryMeter(in: environments[0].dataDirectory, logger: logger))
        lineage = LineageService(context: context, recordService: records, regionService: regions, topicService: topics)
        map = MapService(context: context, lineageService: lineage)
        notices = NoticeService(context: context)
        trials = TrialService(context: context, recordService: records, schemaService: schemas)
        home = HomeService(context: context, groupService: groups, ledgerService: ledger)
        privacy = PrivacyService(context: context, erasureService: erasure, lakeService: lake)
        sql = SQLService(
            context: context, lakeService: lake, recordService: records,
            state: SQLService.State(
                lakeAccess, settings: lakeAccess?.settings ?? settings,
                dataDirectory: environments[0].dataDirectory, logger: logger))
        let planner = DerivedPlanner(
            context: context, derivedProtection: derivedProtection, lakeService: lake, recordService: records,
            sqlService: sql)
        flinkJobs = FlinkJobService(
            context: context, applicationService: applications, planner: planner, recordService: records,
            topicService: topics)
        derived = DerivedService(
            context: context, planner: planner, schemaService: schemas, tenantService: tenants, usageService: usage)
        termsChanges = TermsChangeService(
            context: context, completenessService: completeness, grantService: grants, lakeService: lake,
            productService: products, requestService: requests, schemaService: schemas, termsService: terms,
            topicService: topics)

        let services = try features.map { try $0.init(core: self) }
        featureServices.withLock { $0 = services }
    }

    package subscript<Services: FeatureServices>(_ type: Services.Type) -> Services {
        guard let services = features.lazy.compactMap({ $0 as? Services }).first else {
            preconditionFailure("the portal was started without \(type)")
        }
        return services
    }

    package func environment(_ name: String?) throws -> ClusterEnvironment { try context.environment(name) }

    package func environmentName(_ name: String?) async throws -> String { try await context.environmentName(name) }
}
