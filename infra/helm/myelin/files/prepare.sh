# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Runs before any pod changes. It creates the Secrets that are missing and keeps the others. Helm does not own them, so
# they stay through an upgrade and an uninstall, as the volumes do.

secret() {
    myelin kubernetes secret "$@" --label app.kubernetes.io/name=myelin --label "app.kubernetes.io/instance=$RELEASE"
}

# Takes advice, and any number of SECRET/KEY without the release's name.
require() {
    advice=$1
    shift
    for entry; do
        text=$(myelin kubernetes read "$RELEASE-${entry%/*}" "${entry#*/}")
        [ -n "$text" ] || fail "the Secret $RELEASE-${entry%/*} is missing, or lacks the key ${entry#*/}: $advice"
    done
}

# shellcheck disable=SC2086 # It is a list.
myelin kubernetes protect $SECRETS

running=$(myelin kubernetes replicas "$RELEASE-controller")
[ "$running" = 0 ] || [ "$running" = "$CONTROLLERS" ] ||
    fail "controllers.replicas cannot change from $running to $CONTROLLERS: the quorum has recorded its voters"

for role in controller broker; do
    issuer=$(myelin kubernetes annotation "$RELEASE-$role" myelin/issuer)
    [ "${issuer:-$ISSUER}" = "$ISSUER" ] ||
        fail "tls.certManager cannot change in a running cluster, whose certificates come from '$issuer'"
    myelin kubernetes allow-on-delete "$RELEASE-$role"
done

id=$(myelin kubernetes read "$RELEASE-identity" cluster-id)

if [ -n "$PRIMARY" ]; then
    require "copy it from the primary, which needs the same bootstrapName" link/password portal-admin/password ${CA_KEY:+"$CA_KEY"}
    origin=$(myelin kubernetes read "$RELEASE-link" cluster)
    [ -n "$id" ] || [ "$origin" != "$CLUSTER" ] ||
        fail "$CLUSTER is the primary's name: install the standby in a namespace of another name, or each would accept the other's nodes"
fi

if [ "$RESTORE" = true ]; then
    require "create the lost cluster's Secrets from your backup, because a restore needs its CA and its snapshot key" \
        identity/cluster-id snapshot-key/key portal-admin/password ${CA_KEY:+"$CA_KEY"}
elif [ -n "$id" ]; then
    myelin kubernetes forget "$RELEASE-identity" restore-is-spent >/dev/null
fi

# The initial voters come back only if no volume is left. Otherwise controllers with new volumes could start an
# empty cluster beside brokers that have data.
# shellcheck disable=SC2086 # It is a list.
volumes=$(myelin kubernetes claims $CLAIMS)
if [ -n "$volumes" ]; then
    [ "$RESTORE" = false ] || echo "the cluster has volume claims, so no new restore begins"
elif [ "$RESTORE" = true ]; then
    # A standby may have taken over, and a forgotten value must not bring back a second cluster that takes writes.
    spent=$(myelin kubernetes read "$RELEASE-identity" restore-is-spent)
    [ -z "$spent" ] ||
        fail "restore was on before the volumes were lost: if no standby has taken over, run once with restore=false, and then turn it on again"
    myelin kubernetes remember "$RELEASE-identity" "voters=$VOTERS" restoring=true
    for key in portal-is-new restore-report has-link; do myelin kubernetes forget "$RELEASE-identity" $key; done
else
    initial=$(myelin kubernetes read "$RELEASE-identity" voters)
    [ -z "$id" ] || [ -n "$initial" ] ||
        fail "the cluster in the Secret $RELEASE-identity has lost all its volumes: set restore=true, or delete its Secrets to start an empty one"
fi

# finish.sh removes the keys voters, restoring and portal-is-new.
id=$(myelin-controller new-id)
secret "$RELEASE-identity" --literal "cluster-id=$id" --literal "voters=$VOTERS" --literal portal-is-new=true
secret "$RELEASE-portal-admin" --random password
secret "$RELEASE-snapshot-key" --random key

# A primary and its standby have the same Secret, so that a link can log in either way.
if [ -n "$BOOTSTRAP_NAME" ]; then
    secret "$RELEASE-link" --random password --literal "link.properties=$LINK_PROPERTIES"
    myelin kubernetes remember "$RELEASE-link" "cluster=$CLUSTER"
fi
