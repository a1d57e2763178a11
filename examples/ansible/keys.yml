# DIR/env sets the variables that this playbook and boto3 read.
- hosts: localhost
  connection: local
  gather_facts: false
  module_defaults:
    amazon.aws.kms_key:
      endpoint_url: "{{ lookup('env', 'AWS_ENDPOINT_URL') }}"
      aws_ca_bundle: "{{ lookup('env', 'AWS_CA_BUNDLE') }}"
  tasks:
    - name: The key for invoices
      amazon.aws.kms_key:
        alias: "{{ key_name | default('invoices') }}"
        description: Encrypts invoices
        enable_key_rotation: true
        tags:
          team: billing
        state: "{{ key_state | default('present') }}"
        pending_window: 7
