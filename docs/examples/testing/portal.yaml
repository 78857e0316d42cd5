# SPDX-License-Identifier: Apache-2.0
tenants: [payments, shop]
applications: [payments.billing, shop.reports]

topics:
  - name: payments.orders
    classification: personal
    maskedFields: [email]
    settings:
      myelin.schema.validation: payload
    schemas:
      value: order.avsc

access:
  - application: shop.reports
    topic: payments.orders
    purpose: Reports of the day's sales
