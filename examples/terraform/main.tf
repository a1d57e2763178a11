terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

# DIR/env sets the endpoint, its CA, the region and an access key. The provider reads them from the environment.
provider "aws" {
  skip_region_validation  = true
  skip_metadata_api_check = true
}

variable "name" { default = "invoices" }
variable "description" { default = "Encrypts invoices" }

data "aws_caller_identity" "me" {}

resource "aws_kms_key" "invoices" {
  description             = var.description
  enable_key_rotation     = true
  deletion_window_in_days = 7
  tags                    = { team = "billing" }
  policy = jsonencode({
    Version = "2012-10-17"
    Statement = [{
      Effect    = "Allow"
      Principal = { AWS = "arn:aws:iam::${data.aws_caller_identity.me.account_id}:root" }
      Action    = "kms:*"
      Resource  = "*"
    }]
  })
}

resource "aws_kms_alias" "invoices" {
  name          = "alias/${var.name}"
  target_key_id = aws_kms_key.invoices.key_id
}

resource "aws_kms_grant" "reports" {
  name              = "reports"
  key_id            = aws_kms_key.invoices.key_id
  grantee_principal = data.aws_caller_identity.me.arn
  operations        = ["Decrypt"]
  constraints {
    encryption_context_subset = { purpose = "report" }
  }
}

resource "aws_kms_ciphertext" "greeting" {
  key_id    = aws_kms_key.invoices.key_id
  plaintext = "hello"
}

resource "aws_cloudhsm_v2_cluster" "payments" {
  hsm_type   = "hsm2m.medium"
  mode       = "NON_FIPS"
  subnet_ids = ["subnet-0000000a"]
  tags       = { team = "payments" }
}

resource "aws_cloudhsm_v2_hsm" "first" {
  cluster_id = aws_cloudhsm_v2_cluster.payments.cluster_id
  subnet_id  = "subnet-0000000a"
}

output "ciphertext" { value = aws_kms_ciphertext.greeting.ciphertext_blob }
output "hsm" { value = aws_cloudhsm_v2_hsm.first.hsm_id }
