# Lets the pods of one Kubernetes service account decrypt with a KMS key. See docs/use/iam-api.md.
terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

provider "aws" {
  skip_region_validation  = true
  skip_metadata_api_check = true
}

variable "issuer" { description = "The claim iss of the cluster's tokens" }
variable "thumbprint" { description = "The SHA-1 hash of a certificate that the issuer's web server sends" }

data "aws_caller_identity" "me" {}

resource "aws_iam_openid_connect_provider" "cluster" {
  url             = var.issuer
  client_id_list  = ["strongroom"]
  thumbprint_list = [var.thumbprint]
  tags            = { team = "platform" }
}

resource "aws_iam_role" "orders" {
  name        = "orders"
  description = "The pods that read orders"
  tags        = { team = "shop" }
  assume_role_policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { Federated = aws_iam_openid_connect_provider.cluster.arn }
      Action    = "sts:AssumeRoleWithWebIdentity"
      Condition = { StringEquals = { "${trimprefix(var.issuer, "https://")}:sub" = "system:serviceaccount:default:orders" } }
    }]
  })
}

resource "aws_iam_role_policy" "no_deletion" {
  role   = aws_iam_role.orders.name
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Deny", Action = "kms:ScheduleKeyDeletion", Resource = "*" }] })
}

resource "aws_iam_policy" "list_keys" {
  name   = "list-keys"
  policy = jsonencode({ Version = "2012-10-17", Statement = [{ Effect = "Allow", Action = "kms:ListKeys", Resource = "*" }] })
}

resource "aws_iam_role_policy_attachment" "list_keys" {
  role       = aws_iam_role.orders.name
  policy_arn = aws_iam_policy.list_keys.arn
}

resource "aws_iam_user" "auditor" { name = "auditor" }
resource "aws_iam_group" "auditors" { name = "auditors" }
resource "aws_iam_access_key" "auditor" { user = aws_iam_user.auditor.name }

resource "aws_iam_user_group_membership" "auditor" {
  user   = aws_iam_user.auditor.name
  groups = [aws_iam_group.auditors.name]
}

resource "aws_kms_key" "orders" {
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [
      { Effect = "Allow", Principal = { AWS = "arn:aws:iam::${data.aws_caller_identity.me.account_id}:root" }, Action = "kms:*", Resource = "*" },
      { Effect = "Allow", Principal = { AWS = aws_iam_role.orders.arn }, Action = "kms:DescribeKey", Resource = "*" },
    ]
  })
}

resource "aws_kms_grant" "orders" {
  key_id            = aws_kms_key.orders.key_id
  grantee_principal = aws_iam_role.orders.arn
  operations        = ["Decrypt"]
}

output "role" { value = aws_iam_role.orders.arn }
output "key" { value = aws_kms_key.orders.arn }
