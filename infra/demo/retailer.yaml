# Fernhill Stores. The company, its people, its amounts, its past and its records are made up.
# A topic's schema is schemas/TOPIC.avsc. What each application does is in programs.py.

administrator: Priya Nair
# The default prices times this, so that the demo's small traffic costs what a company's would.
priceFactor: 100
costCentres: {"100": Stores, "200": Supply chain, "300": Finance, "400": Marketing}
policies:
  partitions: {topics: "*", rules: {partitions: 1..12}}
quota: {producedBytesPerSecond: 1048576, consumedBytesPerSecond: 4194304, partitions: 50}
goals:
  links: {target: 12, days: 365, purpose: Each team builds on the data of two others}
  use-cases: {target: 6, days: 180, purpose: Twice as many use cases in production}
  owned-topics: {target: 100, days: 90, purpose: No topic without a team}

# Adoption keeps a month's figures only if the node ran in that month, so teams join at most 28 days apart.
teams:
  tills:
    daysAgo: 90
    people: [Ann Lee, Tom Berg]
    costCentre: "100"
    budget: 120000
    applications: [checkout]
    topics:
      sales:
        description: Each line of each receipt, as the till scans it
        classification: personal
        maskedFields: [loyaltyCard]
        partitions: 6
        settings: {myelin.erasure.subject: "field:loyaltyCard"}
      sales-rejected: {description: What tills with old software sent in place of a sale, partitions: 1}
      receipts: {description: The sum of each receipt, partitions: 1}
  inventory:
    daysAgo: 63
    people: [Omar Haddad, Lena Fischer]
    costCentre: "200"
    budget: 50000
    applications: [buyer, exporter]
    topics:
      deliveries: {description: What each store has received of each article, partitions: 3}
      nightly-file: {description: The stock as the old nightly job exported it, partitions: 1}
  fulfilment:
    daysAgo: 36
    people: [Mei Tanaka]
    costCentre: "200"
    applications: [webshop, picker, cdc]
    topics:
      orders: {description: Orders from the web shop for collection in a store, partitions: 3}
      picks: {description: Each order with the place that has its article, partitions: 3}
      cdc.public.customers:
        description: Each change of the web shop's database table of customers
        classification: personal
        maskedFields: [name, email]
        partitions: 1
        settings: {myelin.erasure.subject: "field:id"}
  fraud:
    daysAgo: 63
    people: [Diego Ruiz]
    costCentre: "300"
    applications: [detector, reviewer]
    topics:
      alerts: {description: Large refunds without a loyalty card, classification: confidential, partitions: 1}
  marketing:
    daysAgo: 9
    people: [Sara Okafor]
    costCentre: "400"
    applications: [offers]

# The made-up past grows towards these records a second and bytes a record, which are about those of programs.py.
traffic:
  tills.sales: {perSecond: 37, bytes: 75, writer: tills.checkout, readers: [inventory.buyer, fraud.detector],
    readersWithoutRack: [fraud.detector]}
  tills.receipts: {perSecond: 15, bytes: 60, writer: tills.checkout, readers: [marketing.offers]}
  inventory.deliveries: {perSecond: 10, bytes: 60, writer: inventory.buyer, readers: [marketing.offers]}
  inventory.nightly-file: {perSecond: 5, bytes: 60, writer: inventory.exporter, readers: [], endedDaysAgo: 36}
  fulfilment.orders: {perSecond: 5, bytes: 95, writer: fulfilment.webshop, readers: [fulfilment.picker]}
  fulfilment.picks: {perSecond: 5, bytes: 95, writer: fulfilment.picker, readers: []}
  fulfilment.cdc.public.customers: {perSecond: 1, bytes: 260, writer: fulfilment.cdc, readers: [marketing.offers]}
  tills.sales-rejected: {perSecond: 0.03, bytes: 300, writer: tills.checkout, readers: []}
  fraud.alerts: {perSecond: 0.1, bytes: 100, writer: fraud.detector, readers: [fraud.reviewer]}

validation:
  tills.sales: {validation: payload, deadLetterTopic: tills.sales-rejected}
  inventory.stock: {validation: payload}
  fulfilment.picks: {validation: payload}

objectives:
  tills.sales: {completeness: {percent: "99.99"}, freshness: {percent: "99", lagMinutes: 5, silenceMinutes: 10}}
  inventory.stock: {freshness: {percent: "99", silenceMinutes: 10}}

products:
  tills.sales:
    description: Every sale and refund of every store, a second after the till has scanned it.
    domain: Stores
    tags: [sales, refunds, real-time]
    topics: [tills.sales]
    table: {lagSeconds: 10}
  tills.receipts:
    description: The sum of each receipt, without its articles.
    domain: Stores
    tags: [sales]
    topics: [tills.receipts]
    successor: tills.sales
  tills.refunds:
    description: Each returned article. One SQL query derives it from the sales, and the card stays masked.
    domain: Stores
    tags: [refunds, derived]
    topics: [tills.refunds]
  inventory.stock-levels:
    description: What each store has of each article, as one SQL query keeps it from the deliveries and the sales.
    domain: Supply chain
    tags: [stock, real-time]
    topics: [inventory.stock]
  inventory.deliveries:
    description: What arrives at each store.
    domain: Supply chain
    tags: [stock]
    topics: [inventory.deliveries]
  fulfilment.click-and-collect:
    description: Web orders, and the store or warehouse that serves each.
    domain: Supply chain
    tags: [orders]
    topics: [fulfilment.orders, fulfilment.picks]
  fulfilment.customers:
    description: The customers of the web shop, captured from its database.
    domain: Supply chain
    tags: [customers, cdc]
    topics: [fulfilment.cdc.public.customers]
  fraud.alerts:
    description: Refunds that look wrong.
    domain: Finance
    topics: [fraud.alerts]
    isDraft: true

tables:
  fulfilment.cdc.public.customers: {lagSeconds: 10, current: true}

# They begin today, because the made-up past has no records. So do their products and the access to those.
derivedTopics:
  tills.refunds:
    query: |-
      -- cents: What the customer got back
      SELECT receipt, store, article, -cents AS cents, loyaltyCard AS card, soldAt
      FROM tills.sales
      WHERE quantity < 0
  tills.five-minute-sales:
    query: |-
      SELECT time_bucket(INTERVAL 5 MINUTE, soldAt) AS period, store, sum(quantity) AS pieces, sum(cents) AS cents
      FROM tills.sales
      GROUP BY ALL
    keep: 7d
    anonymous: true
  inventory.stock:
    query: |-
      -- store: The store that has the article
      -- article: The number of the article
      -- onHand: Pieces on the shelf and in the back room
      SELECT store, article, sum(quantity) AS onHand
      FROM (SELECT store, article, quantity FROM inventory.deliveries
            UNION ALL SELECT store, article, -quantity FROM tills.sales)
      GROUP BY ALL
    anonymous: true
  inventory.low-stock:
    query: |-
      SELECT store, article, sum(quantity) AS onHand
      FROM (SELECT store, article, quantity FROM inventory.deliveries
            UNION ALL SELECT store, article, -quantity FROM tills.sales)
      GROUP BY ALL
      HAVING onHand < 50
    anonymous: true

access:
  - {application: inventory.buyer, product: tills.sales, purpose: Keep the stock and replace what is sold}
  - {application: fraud.detector, product: tills.sales, masked: false, purpose: Find refunds that look wrong}
  - {application: fulfilment.picker, product: inventory.stock-levels, purpose: Choose a store that has the article}
  - {application: marketing.offers, product: inventory.stock-levels, purpose: Advertise only what is on the shelf}
  - {application: marketing.offers, product: inventory.deliveries, purpose: Advertise what has just arrived}
  - {application: marketing.offers, product: tills.receipts, purpose: See what an offer brings}
  - {application: marketing.offers, product: fulfilment.customers, purpose: Count the customers of each store}
  - {application: marketing.offers, product: tills.sales, purpose: Move away from the receipts, isOpen: true}

useCases:
  tills.takings:
    description: Store managers see the day's takings as they come in.
    stage: critical
    value: {kind: save, amountPerYear: 12000000}
    applications: [tills.checkout]
  inventory.full-shelves:
    description: Order an article again before its shelf is empty.
    stage: production
    value: {kind: make, amountPerYear: 90000000}
    applications: [inventory.buyer]
  fulfilment.collect-in-an-hour:
    description: Customers collect a web order within the hour, from a store that has it.
    stage: production
    value: {kind: make, amountPerYear: 150000000}
    applications: [fulfilment.webshop, fulfilment.picker, fulfilment.cdc]
  fraud.refund-watch:
    description: Somebody looks at a doubtful refund on the same day.
    stage: pilot
    value: {kind: protect, amountPerYear: 40000000}
    applications: [fraud.detector, fraud.reviewer]
  marketing.offer-at-the-till:
    description: Print an offer that fits the basket on the receipt.
    stage: idea
    value: {kind: make, amountPerYear: 60000000}
    effort: large
    applications: []
  inventory.less-waste:
    description: Lower the price of fresh food that will not sell by its date.
    stage: idea
    value: {kind: save, amountPerYear: 35000000}
    effort: small
    applications: []

posts:
  - by: Priya Nair
    kind: announcement
    isPinned: true
    title: Fernhill Stores and its 90 days of history are made up
    body: |
      The company, its people and all usage before this post are made up, and the prices are a hundred times the usual ones.
      The traffic since then is real: five teams write and read while you look. The portal computes its figures from both.

      Start with the [products](/products), ask them a question in [SQL](/sql), then see
      [how far the company has come](/adoption).
  - by: Diego Ruiz
    daysAgo: 63
    kind: question
    about: tills.sales
    title: How do I tell a refund from a sale?
    body: I see lines with negative `cents`. Are these refunds, or corrections by the cashier?
    replies:
      - by: Ann Lee
        isAccepted: true
        body: Refunds. They have a negative `quantity`, too. A line that the cashier cancels never leaves the till.
  - by: Mei Tanaka
    kind: story
    about: inventory.stock-levels
    title: From a nightly file to collection within the hour
    body: |
      We used to promise collection for the next day, because the stock came as a file at night.

      Now the picker keeps `inventory.stock` as a table and joins each order with it. It writes the pick and commits
      the order's offset in **one transaction**, so a restart picks nothing twice.
  - by: Omar Haddad
    daysAgo: 36
    kind: practice
    title: Send what happened, and let SQL keep the total
    body: |
      1. Write each delivery and each sale as a record of its own.
      2. Add them up in a derived topic with `GROUP BY`, so that no program has to remember a count.
      3. For an alert, add `HAVING`. A group leaves that topic again when it has recovered.
  - by: Sara Okafor
    kind: question
    about: tills.receipts
    title: Does the successor still have the sum of a receipt?
    body: We only need the sums. Do we have to add up the lines of `tills.sales` ourselves?
