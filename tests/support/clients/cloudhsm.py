"""boto3, old and new: a cluster of the CloudHSM API from nothing to its end, with paginators and errors."""
import os
import time

import boto3

# Debian 12's version does not know the variable.
hsm = boto3.client("cloudhsmv2", endpoint_url=os.environ["AWS_ENDPOINT_URL"])


def cluster_of(cluster):
    return hsm.describe_clusters(Filters={"clusterIds": [cluster]})["Clusters"][0]


def until(look):
    for _ in range(2400):
        if look():
            return
        time.sleep(0.05)
    raise TimeoutError


made = hsm.create_cluster(HsmType="hsm1.medium", SubnetIds=["subnet-0000000a"], BackupRetentionPolicy={"Type": "DAYS", "Value": "7"})["Cluster"]["ClusterId"]
member = hsm.create_hsm(ClusterId=made, AvailabilityZone="xx-central-1a")["Hsm"]["HsmId"]
until(lambda: cluster_of(made)["Hsms"][0]["State"] == "ACTIVE")
assert cluster_of(made)["State"] == "UNINITIALIZED"
hsm.initialize_cluster(ClusterId=made, SignedCert="certificate", TrustAnchor="ca")
pages = hsm.get_paginator("describe_clusters").paginate(PaginationConfig={"PageSize": 1})
assert made in [cluster["ClusterId"] for page in pages for cluster in page["Clusters"]]
hsm.delete_hsm(ClusterId=made, HsmId=member)
until(lambda: not cluster_of(made)["Hsms"])
hsm.delete_cluster(ClusterId=made)
until(lambda: cluster_of(made)["State"] == "DELETED")
try:
    hsm.delete_cluster(ClusterId="cluster-nowherenowh")
    raise AssertionError("it was deleted")
except hsm.exceptions.CloudHsmResourceNotFoundException:
    print("cloudhsm ok")
