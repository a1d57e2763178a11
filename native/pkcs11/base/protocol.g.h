/* Generated from protocol.json by tools/ProtocolGenerator. Do not edit. */
#ifndef STRONGROOM_PROTOCOL_G_H
#define STRONGROOM_PROTOCOL_G_H

#include "base/cbor.h"

#define SR_LIMIT_FRAME 1114112u
#define SR_LIMIT_DATA 1048576u
#define SR_LIMIT_DEPTH 8u
#define SR_LIMIT_BATCH 128u
#define SR_ALPN "strongroom/1"
#define SR_PROTOCOL_VERSIONS 4u, 5u

/* What an operation does with a key. */
#define SR_USE_ENCRYPT 1u
#define SR_USE_DECRYPT 2u
#define SR_USE_SIGN 3u
#define SR_USE_VERIFY 4u
#define SR_USE_DIGEST 5u
#define SR_USE_SIGN_RECOVER 6u
#define SR_USE_VERIFY_RECOVER 7u
#define SR_USE_WRAP 8u
#define SR_USE_UNWRAP 9u
#define SR_USE_DERIVE 10u
#define SR_USE_ENCAPSULATE 11u
#define SR_USE_DECAPSULATE 12u

/* The shape of a mechanism's parameter. The HSM sends it with each mechanism, so that clients need no table of mechanisms. */
#define SR_SHAPE_NONE 0u
#define SR_SHAPE_BYTES 1u
#define SR_SHAPE_GCM 2u
#define SR_SHAPE_PSS 3u
#define SR_SHAPE_OAEP 4u
#define SR_SHAPE_CTR 5u
#define SR_SHAPE_CCM 6u
#define SR_SHAPE_ECDH 7u
#define SR_SHAPE_EDDSA 8u
#define SR_SHAPE_LENGTH 9u
#define SR_SHAPE_RSA_AES_WRAP 10u
#define SR_SHAPE_HKDF 11u
#define SR_SHAPE_SP800108 12u
#define SR_SHAPE_PBKDF2 13u
#define SR_SHAPE_SIGN_CONTEXT 14u
#define SR_SHAPE_OPTIONAL_BYTES 15u
#define SR_SHAPE_SP800108_FEEDBACK 16u
#define SR_SHAPE_CLOUD_HSM_SP800108 17u
#define SR_SHAPE_ENCRYPT_DATA 18u

/* Which kind of user logs in, with the numbers of CK_USER_TYPE in PKCS#11. UnattendedUser is only for Login: a crypto user, whose wrong password counts once, however many programs send it. */
#define SR_USER_TYPE_SO 0u
#define SR_USER_TYPE_USER 1u
#define SR_USER_TYPE_CONTEXT_SPECIFIC 2u
#define SR_USER_TYPE_UNATTENDED_USER 3u

/* The role of a user in the cluster. An auditor logs in with the UserType So. */
#define SR_ROLE_ADMIN 1u
#define SR_ROLE_CRYPTO_USER 2u
#define SR_ROLE_APPLIANCE_USER 3u
#define SR_ROLE_UNACTIVATED_ADMIN 4u
#define SR_ROLE_AUDITOR 6u

/* One step of a key search. Equal, Below, Above, Like and Present test one attribute of a key and push true or false on the stack. And, Or and Not take their operands from the stack. */
#define SR_QUERY_OPERATOR_EQUAL 1u
#define SR_QUERY_OPERATOR_BELOW 2u
#define SR_QUERY_OPERATOR_ABOVE 3u
#define SR_QUERY_OPERATOR_LIKE 4u
#define SR_QUERY_OPERATOR_PRESENT 5u
#define SR_QUERY_OPERATOR_AND 16u
#define SR_QUERY_OPERATOR_OR 17u
#define SR_QUERY_OPERATOR_NOT 18u

/* The operations that approvals are for. OfAdmins is only for SetQuorumValue, and means User, Quorum and Cluster together. */
#define SR_QUORUM_SERVICE_USER 1u
#define SR_QUORUM_SERVICE_QUORUM 2u
#define SR_QUORUM_SERVICE_CLUSTER 3u
#define SR_QUORUM_SERVICE_KEY_USAGE 4u
#define SR_QUORUM_SERVICE_KEY_MANAGEMENT 5u
#define SR_QUORUM_SERVICE_OF_ADMINS 6u

/* An operation that its approvers see before they sign. */
#define SR_APPROVED_OPERATION_CREATE_USER 1u
#define SR_APPROVED_OPERATION_DELETE_USER 2u
#define SR_APPROVED_OPERATION_CHANGE_PASSWORD 3u
#define SR_APPROVED_OPERATION_ENROL_KMS_SERVER 4u
#define SR_APPROVED_OPERATION_WITHDRAW_KMS_SERVER 5u
#define SR_APPROVED_OPERATION_ENROL_KEY_PARTNER 6u
#define SR_APPROVED_OPERATION_WITHDRAW_KEY_PARTNER 7u
#define SR_APPROVED_OPERATION_DELETE_KEY_OWNER 8u
#define SR_APPROVED_OPERATION_ROTATE_CLUSTER_KEY 9u
#define SR_APPROVED_OPERATION_SCHEDULE_CLUSTER_ROTATION 10u
#define SR_APPROVED_OPERATION_ROTATE_KMS_KEY 11u
#define SR_APPROVED_OPERATION_SCHEDULE_KMS_ROTATION 12u
#define SR_APPROVED_OPERATION_REPLACE_PASSWORD 13u
#define SR_APPROVED_OPERATION_END_LOGINS 14u

/* Values that a reply can have instead of a PKCS#11 return value. They concern only the client. Behind: this HSM has not yet seen a write that the client knows of, so the client asks another HSM. LastHsm, LastHolder: the HSM is not removed and keeps its keys, because no other HSM has the keys of the cluster or of its KMS. */
#define SR_STATUS_BEHIND 65536u
#define SR_STATUS_LAST_HSM 65537u
#define SR_STATUS_LAST_HOLDER 65538u

/* Why a request was refused, if its rv is not precise enough. A client treats an unknown code as Other. ApprovalNeeded: the login has no approvals for the operation. ApprovalPending: a request waits for admins. TooFewAdmins: too few admins have given their passwords, and no request was opened. SecondFactorMissing: an admin must also sign a statement. FormerPasswordValid: ReplacePassword would end an overlap. */
#define SR_REFUSAL_CODE_OTHER 0u
#define SR_REFUSAL_CODE_APPROVAL_NEEDED 1u
#define SR_REFUSAL_CODE_APPROVAL_PENDING 2u
#define SR_REFUSAL_CODE_TOO_FEW_ADMINS 3u
#define SR_REFUSAL_CODE_SECOND_FACTOR_MISSING 4u
#define SR_REFUSAL_CODE_FORMER_PASSWORD_VALID 5u

/* The state of an HSM. Sealed: it waits until its root of trust is unlocked. Blank: it has no cluster yet. Unaccepted: its store was restored, is older than the HSM remembers, or has damaged records, and an admin must accept it. */
#define SR_HSM_STATE_BLANK 1u
#define SR_HSM_STATE_SEALED 2u
#define SR_HSM_STATE_UNINITIALIZED 3u
#define SR_HSM_STATE_INITIALIZED 4u
#define SR_HSM_STATE_ACTIVE 5u
#define SR_HSM_STATE_FAILED 6u
#define SR_HSM_STATE_UNACCEPTED 7u

#define SR_FUNCTION_HELLO 1u
#define SR_FUNCTION_ATTACH 2u
#define SR_FUNCTION_ECHO 3u
#define SR_FUNCTION_CONNECT_LOCAL_SOCKET 4u
#define SR_FUNCTION_MOVE_TO_LOCAL_SOCKET 5u
#define SR_FUNCTION_GET_LOST_REPLY 6u
#define SR_FUNCTION_LOGIN 10u
#define SR_FUNCTION_LOGIN_FOR_USE 15u
#define SR_FUNCTION_LOGOUT 11u
#define SR_FUNCTION_RENEW_TICKET 12u
#define SR_FUNCTION_SET_PIN 13u
#define SR_FUNCTION_INIT_PIN 14u
#define SR_FUNCTION_INIT_TOKEN 16u
#define SR_FUNCTION_RESET_CLUSTER 17u
#define SR_FUNCTION_GET_TOKEN_INFO 20u
#define SR_FUNCTION_GET_MECHANISMS 21u
#define SR_FUNCTION_OPEN_SESSION 30u
#define SR_FUNCTION_CLOSE_SESSION 31u
#define SR_FUNCTION_CLOSE_ALL_SESSIONS 32u
#define SR_FUNCTION_GET_SESSION_INFO 33u
#define SR_FUNCTION_CREATE_OBJECT 40u
#define SR_FUNCTION_COPY_OBJECT 41u
#define SR_FUNCTION_DESTROY_OBJECT 42u
#define SR_FUNCTION_GET_ATTRIBUTES 43u
#define SR_FUNCTION_SET_ATTRIBUTES 44u
#define SR_FUNCTION_FIND_OBJECTS 45u
#define SR_FUNCTION_GET_OBJECT_SIZE 46u
#define SR_FUNCTION_PREFETCH_ATTRIBUTES 47u
#define SR_FUNCTION_GENERATE_KEY 50u
#define SR_FUNCTION_GENERATE_KEY_PAIR 51u
#define SR_FUNCTION_WRAP_KEY 52u
#define SR_FUNCTION_UNWRAP_KEY 53u
#define SR_FUNCTION_DERIVE_KEY 54u
#define SR_FUNCTION_ENCAPSULATE_KEY 55u
#define SR_FUNCTION_DECAPSULATE_KEY 56u
#define SR_FUNCTION_GENERATE_UNIQUE_KEY 57u
#define SR_FUNCTION_CANCEL_CREATION 58u
#define SR_FUNCTION_DERIVE_SECRET 59u
#define SR_FUNCTION_PREPARE 60u
#define SR_FUNCTION_PERFORM 61u
#define SR_FUNCTION_PERFORM_FOR 66u
#define SR_FUNCTION_BEGIN 62u
#define SR_FUNCTION_UPDATE 63u
#define SR_FUNCTION_FINISH 64u
#define SR_FUNCTION_CANCEL 65u
#define SR_FUNCTION_GENERATE_RANDOM 70u
#define SR_FUNCTION_SEED_RANDOM 71u
#define SR_FUNCTION_ACTIVATE 80u
#define SR_FUNCTION_CREATE_USER 81u
#define SR_FUNCTION_DELETE_USER 82u
#define SR_FUNCTION_DELETE_KEY_OWNER 92u
#define SR_FUNCTION_CHANGE_PASSWORD 83u
#define SR_FUNCTION_LIST_USERS 84u
#define SR_FUNCTION_GET_CLUSTER_INFO 85u
#define SR_FUNCTION_BEGIN_QUORUM_REGISTRATION 86u
#define SR_FUNCTION_REGISTER_QUORUM_KEY 87u
#define SR_FUNCTION_BEGIN_MFA_LOGIN 88u
#define SR_FUNCTION_LOGIN_WITH_MFA 89u
#define SR_FUNCTION_BEGIN_MFA_REGISTRATION 90u
#define SR_FUNCTION_CHANGE_MFA 91u
#define SR_FUNCTION_LIST_AUDIT 96u
#define SR_FUNCTION_READ_AUDIT 97u
#define SR_FUNCTION_LIST_FORMER_HSMS 98u
#define SR_FUNCTION_SHARE_KEY 100u
#define SR_FUNCTION_UNSHARE_KEY 101u
#define SR_FUNCTION_GET_KEY_INFO 102u
#define SR_FUNCTION_DESCRIBE_USER 122u
#define SR_FUNCTION_GET_KEY_TIMES 137u
#define SR_FUNCTION_SEARCH_KEYS 130u
#define SR_FUNCTION_ATTEST_KEY 131u
#define SR_FUNCTION_GET_HEALTH 132u
#define SR_FUNCTION_GET_FULL_DISKS 135u
#define SR_FUNCTION_REQUEST_CERTIFICATE 133u
#define SR_FUNCTION_INSTALL_CERTIFICATE 134u
#define SR_FUNCTION_REQUEST_NEXT_KEY 136u
#define SR_FUNCTION_GET_CLUSTER_TRUST 138u
#define SR_FUNCTION_ENROL_KMS_SERVER 140u
#define SR_FUNCTION_WITHDRAW_KMS_SERVER 141u
#define SR_FUNCTION_LIST_KMS_SERVERS 142u
#define SR_FUNCTION_GET_METADATA_KEY 143u
#define SR_FUNCTION_MAKE_KEY_TOKEN 144u
#define SR_FUNCTION_SEAL_DATA 145u
#define SR_FUNCTION_SEAL_KEY_PAIR 146u
#define SR_FUNCTION_OPEN_DATA 147u
#define SR_FUNCTION_RESEAL_DATA 148u
#define SR_FUNCTION_USE_KEY_TOKEN 149u
#define SR_FUNCTION_BEGIN_KEY_IMPORT 150u
#define SR_FUNCTION_FINISH_KEY_IMPORT 151u
#define SR_FUNCTION_RENEW_KEY_TOKENS 152u
#define SR_FUNCTION_SCHEDULE_KEY_END 153u
#define SR_FUNCTION_CANCEL_KEY_END 154u
#define SR_FUNCTION_KEEP_TOKENS_FROM 155u
#define SR_FUNCTION_LIST_TOKEN_EPOCHS 156u
#define SR_FUNCTION_MAKE_KEY_ADDRESS 157u
#define SR_FUNCTION_ENROL_KEY_PARTNER 158u
#define SR_FUNCTION_WITHDRAW_KEY_PARTNER 159u
#define SR_FUNCTION_LIST_KEY_PARTNERS 162u
#define SR_FUNCTION_SEND_KEY_TOKENS 163u
#define SR_FUNCTION_RECEIVE_KEY_TOKENS 164u
#define SR_FUNCTION_SET_KEY_END 165u
#define SR_FUNCTION_LIST_KEY_ENDS 166u
#define SR_FUNCTION_ROTATE_KMS_KEY 190u
#define SR_FUNCTION_SCHEDULE_KMS_ROTATION 191u
#define SR_FUNCTION_GET_KMS_ROTATION 192u
#define SR_FUNCTION_PERMIT_RIGHTS 196u
#define SR_FUNCTION_FOLLOW_KMS_ROTATION 193u
#define SR_FUNCTION_GET_METADATA_KEYS 194u
#define SR_FUNCTION_REPLACE_KMS_IDENTITY 195u
#define SR_FUNCTION_SEND_REPLICA 160u
#define SR_FUNCTION_RECEIVE_REPLICA 161u
#define SR_FUNCTION_GET_SETTINGS 170u
#define SR_FUNCTION_SET_SETTINGS 171u
#define SR_FUNCTION_LIST_SETTINGS 172u
#define SR_FUNCTION_CHANGE_SETTINGS 173u
#define SR_FUNCTION_ROTATE_CLUSTER_KEY 174u
#define SR_FUNCTION_END_LOGINS 177u
#define SR_FUNCTION_SCHEDULE_CLUSTER_ROTATION 175u
#define SR_FUNCTION_LIST_REQUESTS 116u
#define SR_FUNCTION_APPROVE_REQUEST 117u
#define SR_FUNCTION_REPLACE_PASSWORD 118u
#define SR_FUNCTION_PREPARE_ADMIN 120u
#define SR_FUNCTION_CREATE_ADMIN 121u
#define SR_FUNCTION_REJECT_REQUEST 119u
#define SR_FUNCTION_GET_CLUSTER_ROTATION 176u
#define SR_FUNCTION_LIST_HSMS 180u
#define SR_FUNCTION_GET_CLUSTER_HEALTH 181u
#define SR_FUNCTION_GET_STORE_MEMBERS 184u
#define SR_FUNCTION_GET_FIPS_MODULE 185u
#define SR_FUNCTION_PROBE 197u
#define SR_FUNCTION_GET_QUOTE 186u
#define SR_FUNCTION_GET_TPM_CERTIFICATE 187u
#define SR_FUNCTION_OPEN_TPM_CHALLENGE 188u
#define SR_FUNCTION_ZEROIZE_AS_ADMIN 189u
#define SR_FUNCTION_GET_EARLIER_GCM_USE 183u
#define SR_FUNCTION_COMPARE_HEADS 182u
#define SR_FUNCTION_GENERATE_QUORUM_TOKEN 103u
#define SR_FUNCTION_APPROVE_QUORUM_TOKEN 104u
#define SR_FUNCTION_LIST_QUORUM_TOKENS 105u
#define SR_FUNCTION_DELETE_QUORUM_TOKENS 106u
#define SR_FUNCTION_DELETE_QUORUM_TOKEN 125u
#define SR_FUNCTION_GET_QUORUM_SETTINGS 107u
#define SR_FUNCTION_SET_QUORUM_VALUE 108u
#define SR_FUNCTION_SET_QUORUM_TIMEOUTS 109u
#define SR_FUNCTION_GENERATE_OPERATION_TOKEN 115u
#define SR_FUNCTION_GENERATE_ENROLMENT_TOKEN 124u
#define SR_FUNCTION_REGISTER_TRUST_ANCHOR 110u
#define SR_FUNCTION_DEREGISTER_TRUST_ANCHOR 111u
#define SR_FUNCTION_LIST_TRUST_ANCHORS 112u
#define SR_FUNCTION_GET_MTLS_ENFORCEMENT 113u
#define SR_FUNCTION_SET_MTLS_ENFORCEMENT 114u

/* Whether a request may be sent again when its answer was lost: enum sr_retry of call.h. */
#define SR_RETRY_OF_hello SR_RETRY_ALWAYS
#define SR_RETRY_OF_attach SR_RETRY_ALWAYS
#define SR_RETRY_OF_echo SR_RETRY_ALWAYS
#define SR_RETRY_OF_connect_local_socket SR_RETRY_ALWAYS
#define SR_RETRY_OF_move_to_local_socket SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_lost_reply SR_RETRY_ALWAYS
#define SR_RETRY_OF_login SR_RETRY_ALWAYS
#define SR_RETRY_OF_login_for_use SR_RETRY_ALWAYS
#define SR_RETRY_OF_logout SR_RETRY_ALWAYS
#define SR_RETRY_OF_renew_ticket SR_RETRY_ALWAYS
#define SR_RETRY_OF_set_pin SR_RETRY_RECOGNISED
#define SR_RETRY_OF_init_pin SR_RETRY_RECOGNISED
#define SR_RETRY_OF_init_token SR_RETRY_ALWAYS
#define SR_RETRY_OF_reset_cluster SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_token_info SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_mechanisms SR_RETRY_ALWAYS
#define SR_RETRY_OF_open_session SR_RETRY_ALWAYS
#define SR_RETRY_OF_close_session SR_RETRY_ALWAYS
#define SR_RETRY_OF_close_all_sessions SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_session_info SR_RETRY_ALWAYS
#define SR_RETRY_OF_create_object SR_RETRY_ALWAYS
#define SR_RETRY_OF_copy_object SR_RETRY_ALWAYS
#define SR_RETRY_OF_destroy_object SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_attributes SR_RETRY_ALWAYS
#define SR_RETRY_OF_set_attributes SR_RETRY_ALWAYS
#define SR_RETRY_OF_find_objects SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_object_size SR_RETRY_ALWAYS
#define SR_RETRY_OF_prefetch_attributes SR_RETRY_ALWAYS
#define SR_RETRY_OF_generate_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_generate_key_pair SR_RETRY_ALWAYS
#define SR_RETRY_OF_wrap_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_unwrap_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_derive_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_encapsulate_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_decapsulate_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_generate_unique_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_cancel_creation SR_RETRY_ALWAYS
#define SR_RETRY_OF_derive_secret SR_RETRY_ALWAYS
#define SR_RETRY_OF_prepare SR_RETRY_ALWAYS
#define SR_RETRY_OF_perform SR_RETRY_ALWAYS
#define SR_RETRY_OF_perform_for SR_RETRY_ALWAYS
#define SR_RETRY_OF_begin SR_RETRY_ALWAYS
#define SR_RETRY_OF_update SR_RETRY_RECOGNISED
#define SR_RETRY_OF_finish SR_RETRY_RECOGNISED
#define SR_RETRY_OF_cancel SR_RETRY_ALWAYS
#define SR_RETRY_OF_generate_random SR_RETRY_ALWAYS
#define SR_RETRY_OF_seed_random SR_RETRY_ALWAYS
#define SR_RETRY_OF_activate SR_RETRY_UNSENT
#define SR_RETRY_OF_create_user SR_RETRY_UNSENT
#define SR_RETRY_OF_delete_user SR_RETRY_UNSENT
#define SR_RETRY_OF_delete_key_owner SR_RETRY_UNSENT
#define SR_RETRY_OF_change_password SR_RETRY_UNSENT
#define SR_RETRY_OF_list_users SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_cluster_info SR_RETRY_ALWAYS
#define SR_RETRY_OF_begin_quorum_registration SR_RETRY_ALWAYS
#define SR_RETRY_OF_register_quorum_key SR_RETRY_UNSENT
#define SR_RETRY_OF_begin_mfa_login SR_RETRY_ALWAYS
#define SR_RETRY_OF_login_with_mfa SR_RETRY_UNSENT
#define SR_RETRY_OF_begin_mfa_registration SR_RETRY_ALWAYS
#define SR_RETRY_OF_change_mfa SR_RETRY_UNSENT
#define SR_RETRY_OF_list_audit SR_RETRY_ALWAYS
#define SR_RETRY_OF_read_audit SR_RETRY_ALWAYS
#define SR_RETRY_OF_list_former_hsms SR_RETRY_ALWAYS
#define SR_RETRY_OF_share_key SR_RETRY_UNSENT
#define SR_RETRY_OF_unshare_key SR_RETRY_UNSENT
#define SR_RETRY_OF_get_key_info SR_RETRY_ALWAYS
#define SR_RETRY_OF_describe_user SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_key_times SR_RETRY_ALWAYS
#define SR_RETRY_OF_search_keys SR_RETRY_ALWAYS
#define SR_RETRY_OF_attest_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_health SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_full_disks SR_RETRY_ALWAYS
#define SR_RETRY_OF_request_certificate SR_RETRY_ALWAYS
#define SR_RETRY_OF_install_certificate SR_RETRY_ALWAYS
#define SR_RETRY_OF_request_next_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_cluster_trust SR_RETRY_ALWAYS
#define SR_RETRY_OF_enrol_kms_server SR_RETRY_UNSENT
#define SR_RETRY_OF_withdraw_kms_server SR_RETRY_UNSENT
#define SR_RETRY_OF_list_kms_servers SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_metadata_key SR_RETRY_ALWAYS
#define SR_RETRY_OF_make_key_token SR_RETRY_ALWAYS
#define SR_RETRY_OF_seal_data SR_RETRY_ALWAYS
#define SR_RETRY_OF_seal_key_pair SR_RETRY_ALWAYS
#define SR_RETRY_OF_open_data SR_RETRY_ALWAYS
#define SR_RETRY_OF_reseal_data SR_RETRY_ALWAYS
#define SR_RETRY_OF_use_key_token SR_RETRY_ALWAYS
#define SR_RETRY_OF_begin_key_import SR_RETRY_ALWAYS
#define SR_RETRY_OF_finish_key_import SR_RETRY_ALWAYS
#define SR_RETRY_OF_renew_key_tokens SR_RETRY_ALWAYS
#define SR_RETRY_OF_schedule_key_end SR_RETRY_ALWAYS
#define SR_RETRY_OF_cancel_key_end SR_RETRY_ALWAYS
#define SR_RETRY_OF_keep_tokens_from SR_RETRY_ALWAYS
#define SR_RETRY_OF_list_token_epochs SR_RETRY_ALWAYS
#define SR_RETRY_OF_make_key_address SR_RETRY_ALWAYS
#define SR_RETRY_OF_enrol_key_partner SR_RETRY_UNSENT
#define SR_RETRY_OF_withdraw_key_partner SR_RETRY_UNSENT
#define SR_RETRY_OF_list_key_partners SR_RETRY_ALWAYS
#define SR_RETRY_OF_send_key_tokens SR_RETRY_ALWAYS
#define SR_RETRY_OF_receive_key_tokens SR_RETRY_ALWAYS
#define SR_RETRY_OF_set_key_end SR_RETRY_UNSENT
#define SR_RETRY_OF_list_key_ends SR_RETRY_ALWAYS
#define SR_RETRY_OF_rotate_kms_key SR_RETRY_UNSENT
#define SR_RETRY_OF_schedule_kms_rotation SR_RETRY_UNSENT
#define SR_RETRY_OF_get_kms_rotation SR_RETRY_ALWAYS
#define SR_RETRY_OF_permit_rights SR_RETRY_UNSENT
#define SR_RETRY_OF_follow_kms_rotation SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_metadata_keys SR_RETRY_ALWAYS
#define SR_RETRY_OF_replace_kms_identity SR_RETRY_ALWAYS
#define SR_RETRY_OF_send_replica SR_RETRY_ALWAYS
#define SR_RETRY_OF_receive_replica SR_RETRY_UNSENT
#define SR_RETRY_OF_get_settings SR_RETRY_ALWAYS
#define SR_RETRY_OF_set_settings SR_RETRY_ALWAYS
#define SR_RETRY_OF_list_settings SR_RETRY_ALWAYS
#define SR_RETRY_OF_change_settings SR_RETRY_ALWAYS
#define SR_RETRY_OF_rotate_cluster_key SR_RETRY_UNSENT
#define SR_RETRY_OF_end_logins SR_RETRY_UNSENT
#define SR_RETRY_OF_schedule_cluster_rotation SR_RETRY_ALWAYS
#define SR_RETRY_OF_list_requests SR_RETRY_ALWAYS
#define SR_RETRY_OF_approve_request SR_RETRY_ALWAYS
#define SR_RETRY_OF_replace_password SR_RETRY_UNSENT
#define SR_RETRY_OF_prepare_admin SR_RETRY_ALWAYS
#define SR_RETRY_OF_create_admin SR_RETRY_ALWAYS
#define SR_RETRY_OF_reject_request SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_cluster_rotation SR_RETRY_ALWAYS
#define SR_RETRY_OF_list_hsms SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_cluster_health SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_store_members SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_fips_module SR_RETRY_ALWAYS
#define SR_RETRY_OF_probe SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_quote SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_tpm_certificate SR_RETRY_ALWAYS
#define SR_RETRY_OF_open_tpm_challenge SR_RETRY_ALWAYS
#define SR_RETRY_OF_zeroize_as_admin SR_RETRY_UNSENT
#define SR_RETRY_OF_get_earlier_gcm_use SR_RETRY_ALWAYS
#define SR_RETRY_OF_compare_heads SR_RETRY_ALWAYS
#define SR_RETRY_OF_generate_quorum_token SR_RETRY_UNSENT
#define SR_RETRY_OF_approve_quorum_token SR_RETRY_ALWAYS
#define SR_RETRY_OF_list_quorum_tokens SR_RETRY_ALWAYS
#define SR_RETRY_OF_delete_quorum_tokens SR_RETRY_ALWAYS
#define SR_RETRY_OF_delete_quorum_token SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_quorum_settings SR_RETRY_ALWAYS
#define SR_RETRY_OF_set_quorum_value SR_RETRY_UNSENT
#define SR_RETRY_OF_set_quorum_timeouts SR_RETRY_ALWAYS
#define SR_RETRY_OF_generate_operation_token SR_RETRY_UNSENT
#define SR_RETRY_OF_generate_enrolment_token SR_RETRY_UNSENT
#define SR_RETRY_OF_register_trust_anchor SR_RETRY_UNSENT
#define SR_RETRY_OF_deregister_trust_anchor SR_RETRY_UNSENT
#define SR_RETRY_OF_list_trust_anchors SR_RETRY_ALWAYS
#define SR_RETRY_OF_get_mtls_enforcement SR_RETRY_ALWAYS
#define SR_RETRY_OF_set_mtls_enforcement SR_RETRY_ALWAYS

/* A KMS server that may use key tokens. */
typedef struct sr_kms_server {
    sr_bytes name;
    sr_bytes public_key; /* its instance key (Ed25519) */
} sr_kms_server;

/* A cluster to which multi-Region KMS keys may be sent. */
typedef struct sr_key_partner {
    sr_bytes name;
    sr_bytes public_key; /* Ed25519 */
} sr_key_partner;

/* One version of a KMS key's key material. Lists of it are in the order of the versions. */
typedef struct sr_sealed_token {
    sr_bytes token; /* the encrypted key */
} sr_sealed_token;

/* Key material of a KMS key that was received from another cluster. */
typedef struct sr_made_token {
    sr_bytes token; /* the encrypted key */
    sr_bytes material_id; /* the same as in the other cluster */
    sr_bytes public_key; /* SubjectPublicKeyInfo; empty for symmetric and HMAC keys */
} sr_made_token;

/* A KMS key as the KMS server stores it. */
typedef struct sr_key_token {
    sr_bytes key; /* key id */
    sr_bytes token; /* the encrypted key */
} sr_key_token;

/* The result of re-encrypting a token. */
typedef struct sr_renewed_token {
    sr_bytes token; /* the new token; empty if it can't be re-encrypted */
    sr_bytes cause; /* why it can't be re-encrypted */
} sr_renewed_token;

/* A period in which the HSMs encrypt KMS keys under the same domain key. */
typedef struct sr_token_epoch {
    uint64_t epoch; /* number of the epoch, from 1 */
    uint64_t begun; /* seconds since 1970; 0: the epoch begins when every HSM has its key */
    uint64_t ends; /* when its key can be destroyed, in seconds since 1970; 0: this is the newest epoch */
    sr_bytes waits_for; /* HSMs that do not have its key yet, or KMS servers that still have tokens of it */
} sr_token_epoch;

/* What the HSMs know about the deletion of a KMS key. */
typedef struct sr_key_end {
    sr_bytes key; /* key id */
    bool is_ending; /* false: the deletion was cancelled */
    uint64_t version; /* version of the last message that took effect; 0: that message had no version */
} sr_key_end;

/* One setting of a cluster. */
typedef struct sr_setting {
    sr_bytes name; /* for example login-age */
    sr_bytes value; /* for example on, off or 90d */
} sr_setting;

/* One attribute of a template. Most attributes have a value, in the layout of PKCS#11 on a little-endian 64-bit machine (CK_ULONG: 8 bytes; CK_BBOOL: 1 byte). Attributes that are templates themselves have a list of attributes instead. */
typedef struct sr_attribute {
    uint64_t type; /* CK_ATTRIBUTE_TYPE */
    sr_bytes value; /* the value, if the attribute is not a template */
    struct { const struct sr_attribute *items; size_t count; bool present; } nested; /* the attributes of CKA_WRAP_TEMPLATE and similar ones; one level only */
} sr_attribute;

/* One attribute that was read, or the reason why it can't be read. The other attributes are returned even if one fails. */
typedef struct sr_attribute_result {
    uint64_t type; /* CK_ATTRIBUTE_TYPE */
    uint64_t rv; /* CKR_OK, CKR_ATTRIBUTE_SENSITIVE or CKR_ATTRIBUTE_TYPE_INVALID */
    sr_bytes value; /* the value, if the attribute is not a template */
    struct { const struct sr_attribute *items; size_t count; bool present; } nested; /* the attributes, if it is a template */
} sr_attribute_result;

/* One CK_PRF_DATA_PARAM of an SP 800-108 derivation. */
typedef struct sr_derivation_part {
    uint64_t kind; /* CK_PRF_DATA_TYPE */
    sr_bytes value; /* the bytes, if this part is a byte array */
    bool little_endian; /* byte order of a counter or length */
    uint64_t width_in_bits; /* width of a counter or length */
    uint64_t method; /* CK_SP800_108_DKM_LENGTH_METHOD */
} sr_derivation_part;

/* A mechanism with its parameter. The shape decides which fields are present. */
typedef struct sr_mechanism {
    uint64_t number; /* CK_MECHANISM_TYPE */
    uint64_t shape; /* Shape */
    sr_bytes iv; /* Bytes and OptionalBytes: the parameter itself; Gcm, Ccm: IV or nonce; Ctr: counter block; Oaep: label; Ecdh: the other party's public point; Eddsa, SignContext: context; Hkdf, Pbkdf2: salt; Sp800108Feedback, EncryptData: IV */
    sr_bytes aad; /* Gcm, Ccm: associated data; Ecdh: shared data; Hkdf: info; EncryptData: the data */
    struct { uint64_t value; bool present; } bits; /* Gcm: tag bits; Ctr: counter bits; Ccm: tag bytes; Pss: salt bytes; Length: output bytes; RsaAesWrap: AES key bits; Pbkdf2: iterations; Eddsa: 1 for the prehash form, 2 for the prehash form of a digest; SignContext: hedge variant; Hkdf: bit 0 extract, bit 1 expand */
    struct { uint64_t value; bool present; } hash; /* Pss, Oaep, RsaAesWrap, SignContext, Hkdf: hash mechanism; Gcm, Ccm: CK_GENERATOR_FUNCTION of the IV, absent if the caller did not name one; Ecdh: key derivation function; Sp800108, Pbkdf2: pseudo-random function */
    struct { uint64_t value; bool present; } mgf; /* Pss, Oaep, RsaAesWrap: mask generation function; Gcm, Ccm: number of IV bits that stay fixed when a generator makes the rest; Hkdf: salt type */
    struct { uint64_t value; bool present; } length; /* Ccm: length of the data in bytes; Hkdf: handle of the salt key */
    struct { const struct sr_derivation_part *items; size_t count; bool present; } parts; /* Sp800108, Sp800108Feedback and CloudHsmSp800108: the data parameters in order */
} sr_mechanism;

/* What C_GetMechanismInfo returns, and the shape of the parameter. */
typedef struct sr_mechanism_info {
    uint64_t number; /* CK_MECHANISM_TYPE */
    uint64_t min_key_size; /* in the unit that PKCS#11 defines for the mechanism */
    uint64_t max_key_size; /* in the same unit */
    uint64_t flags; /* CKF_… of CK_MECHANISM_INFO */
    uint64_t shape; /* Shape */
    bool multipart; /* whether Begin, Update and Finish work */
} sr_mechanism_info;

/* A user of the cluster, as every client may see it. */
typedef struct sr_user {
    sr_bytes name; /* lower case */
    uint64_t role; /* Role */
    bool locked; /* true after five wrong passwords */
    bool multi_factor; /* whether a login needs a signature in addition to the password */
    bool approves; /* whether the user has registered a key for approvals */
} sr_user;

/* A crypto-user who may use a key. */
typedef struct sr_key_user {
    sr_bytes name; /* lower case */
} sr_key_user;

/* A key or another object of a crypto-user. */
typedef struct sr_user_key {
    uint64_t key; /* handle */
    sr_bytes label; /* the beginning of its label */
    sr_bytes owner; /* the crypto-user who owns it */
    uint64_t other_users; /* how many other crypto-users may use it */
} sr_user_key;

/* One step of a key search. */
typedef struct sr_query_term {
    uint64_t operator; /* QueryOperator */
    struct { uint64_t value; bool present; } type; /* CK_ATTRIBUTE_TYPE of the attribute that the step tests; absent for And, Or and Not */
    sr_bytes value; /* the value to compare with, in the layout of Attribute; for Like: a pattern of bytes, in which * matches any bytes and ? matches one byte */
} sr_query_term;

/* A key that a search found. */
typedef struct sr_found_key {
    uint64_t handle;
    struct { const struct sr_attribute_result *items; size_t count; bool present; } attributes; /* in the order of the request */
} sr_found_key;

/* A backup in the repository, as its card describes it. */
typedef struct sr_backup_proof {
    sr_bytes backup; /* backup-…; only for messages */
    sr_bytes proof; /* from ProveBackup or SignBackup */
} sr_backup_proof;

/* A file that is added to a backup. */
typedef struct sr_backup_file {
    sr_bytes name; /* path in the backup, and below the folder into which it is restored; folders are separated by / */
    sr_bytes path; /* absolute */
} sr_backup_file;

/* A setting that all machines of the cluster share, such as the place of backups. The HSM only stores it. */
typedef struct sr_shared_record {
    sr_bytes name; /* printable ASCII without spaces; the store does not encrypt it */
    sr_bytes content; /* empty if the record is deleted */
} sr_shared_record;

/* An admin's credentials, for functions of the control socket that need an admin's approval. One without a user stands for the approvals of a request; if they are missing, the HSM opens that request. */
typedef struct sr_admin_word {
    sr_bytes user; /* name of the admin in the cluster's store */
    sr_bytes password; /* UTF-8 */
    sr_bytes signature; /* for an admin with a second factor: signature by that key over the 32 bytes that the HSM names when it refuses a request without it; else empty */
} sr_admin_word;

/* One user's approval of a quorum token. */
typedef struct sr_approval {
    sr_bytes user; /* lower case */
    uint64_t role; /* Role */
    sr_bytes signature; /* over the token, by the key that the user registered */
} sr_approval;

/* A CA whose client certificates the cluster accepts. */
typedef struct sr_trust_anchor {
    uint64_t reference; /* number of the CA, from 1 */
    sr_bytes certificates; /* PEM; issuing CA first, root last */
} sr_trust_anchor;

/* An HSM that is no longer in the cluster. */
typedef struct sr_removed_hsm {
    sr_bytes hsm; /* HSM id */
    uint64_t removed; /* seconds since 1970 */
} sr_removed_hsm;

/* The address at which an HSM of the cluster serves applications. */
typedef struct sr_hsm_place {
    sr_bytes hsm; /* HSM id */
    sr_bytes address; /* IP address */
    uint64_t port;
    sr_bytes zone; /* availability zone */
} sr_hsm_place;

/* A quorum token that has not expired. */
typedef struct sr_quorum_token {
    sr_bytes user; /* the user who generated it */
    uint64_t role; /* Role */
    uint64_t service; /* QuorumService */
    uint64_t key; /* handle of the key; 0 for the services that only admins use */
    uint64_t required; /* number of approvals that it needs */
    uint64_t approvals; /* number of valid approvals that the HSM has received for it */
    uint64_t seconds; /* until it expires */
} sr_quorum_token;

/* One file of an audit log. */
typedef struct sr_audit_segment {
    uint64_t number; /* from 1 */
    uint64_t bytes; /* number of bytes that can be read now */
    bool compressed; /* gzip */
    bool finished; /* true: nothing more will be written to it */
    uint64_t first_sequence; /* sequence number of its first event */
    uint64_t opened; /* microseconds since 1970; all events in it are newer */
} sr_audit_segment;

/* An HSM that was removed, or that a restore has replaced. */
typedef struct sr_former_hsm {
    sr_bytes hsm; /* HSM id */
    uint64_t left; /* microseconds since 1970; the HSM had left by then */
} sr_former_hsm;

/* A certificate that the HSM or its cluster needs, and its expiry. */
typedef struct sr_certificate_life {
    sr_bytes name; /* cluster, customer-ca, hardware-owner or hardware-manufacturer */
    sr_bytes subject; /* in the form of RFC 4514 */
    uint64_t not_after; /* seconds since 1970 */
    uint64_t warning; /* 90, 60, 30 or 7 if it expires within this number of days; else 0 */
} sr_certificate_life;

/* A disk on which an HSM stores data. */
typedef struct sr_disk {
    sr_bytes name; /* what is stored there: store or state */
} sr_disk;

/* A member of an etcd. */
typedef struct sr_store_member {
    sr_bytes name; /* as etcd lists it */
    bool up; /* whether it answers this HSM */
} sr_store_member;

/* The newest mark of a server's trail. */
typedef struct sr_trail_anchor {
    sr_bytes log; /* trail-… */
    sr_bytes machine; /* for people */
    sr_bytes hsm; /* the HSM that has signed the mark */
    bool is_member; /* whether that HSM still belongs to the cluster */
    uint64_t sequence; /* the number of marks */
    uint64_t time; /* Unix time */
    sr_bytes chain; /* the value of the chain over all marks */
} sr_trail_anchor;

/* A request for the approvals of admins. It is a record of the cluster. */
typedef struct sr_pending_request {
    uint64_t number; /* for people */
    sr_bytes id; /* random */
    uint64_t expires; /* Unix time */
    sr_bytes acts; /* the acts that it permits, one in each line */
    sr_bytes question; /* a certificate signing request for the admin who has the roots; or empty */
    sr_bytes answer; /* the certificates from that admin; or empty */
    sr_bytes approvers; /* the admins whose approvals count, separated by commas */
    uint64_t missing; /* how many more admins must approve */
    bool used; /* whether one of its acts was carried out */
} sr_pending_request;

/* A counter or gauge, with the name that it has in /metrics. */
typedef struct sr_counter {
    sr_bytes name; /* the metric's name */
    uint64_t value; /* rounded down */
} sr_counter;

/* The first frame of a connection. It names the instance, and the HSM answers with a challenge. Until Attach succeeds, the HSM refuses all other functions. */
typedef struct sr_hello_request {
    struct { const uint64_t *items; size_t count; bool present; } versions; /* protocol versions that the client supports */
    sr_bytes instance; /* Ed25519 public key of the instance, 32 bytes */
    sr_bytes client; /* client's name and version, for logs */
} sr_hello_request;

/* Answers Hello. */
typedef struct sr_hello_reply {
    uint64_t version; /* the version that the HSM has chosen */
    sr_bytes challenge; /* 32 random bytes, used once */
    sr_bytes cluster; /* cluster id */
    sr_bytes hsm; /* HSM id */
    uint64_t max_frame; /* largest frame the HSM reads, in bytes */
} sr_hello_reply;
bool sr_write_hello(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_hello_request *r);
bool sr_read_hello(sr_reader *r, sr_arena *a, sr_hello_reply *out);

/* Proves that the client has the instance's private key: an Ed25519 signature over 'strongroom attach v1' 0x00, the challenge, the cluster id, 0x00, the HSM id. With a valid ticket the instance is logged in at once. If the ticket is no longer valid, the answer is CKR_OK with loggedIn false and the cause. */
typedef struct sr_attach_request {
    sr_bytes signature; /* Ed25519, 64 bytes */
    sr_bytes ticket; /* from Login or RenewTicket */
} sr_attach_request;

/* Answers Attach. */
typedef struct sr_attach_reply {
    bool logged_in; /* whether the instance is logged in now */
    sr_bytes cause; /* why the ticket was refused */
} sr_attach_reply;
bool sr_write_attach(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_attach_request *r);
bool sr_read_attach(sr_reader *r, sr_arena *a, sr_attach_reply *out);

/* Returns the data. For measurements and to check that the HSM answers. */
typedef struct sr_echo_request {
    sr_bytes data; /* any bytes */
} sr_echo_request;

/* Answers Echo. */
typedef struct sr_echo_reply {
    sr_bytes data; /* the same bytes */
} sr_echo_reply;
bool sr_write_echo(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_echo_request *r);
bool sr_read_echo(sr_reader *r, sr_arena *a, sr_echo_reply *out);

/* Makes the HSM connect to a Unix socket on which the client listens, and write a secret to it. The HSM refuses unless the client is connected directly, from the same network namespace. Each connection can ask once. It needs a login. */
typedef struct sr_connect_local_socket_request {
    sr_bytes place; /* Linux's boot id, the SO_NETNS_COOKIE of this connection, and the client's port, separated by spaces */
    sr_bytes name; /* random bytes. The socket's abstract name is 'strongroom-' and these bytes in lower-case hexadecimal */
} sr_connect_local_socket_request;

/* Answers ConnectLocalSocket. */
typedef struct sr_connect_local_socket_reply {
    sr_bytes secret; /* the 32 random bytes that the HSM has written to the socket */
    uint64_t user; /* the HSM's Unix user id. The client compares it with the socket's SO_PEERCRED */
} sr_connect_local_socket_reply;
bool sr_write_connect_local_socket(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_connect_local_socket_request *r);
bool sr_read_connect_local_socket(sr_reader *r, sr_arena *a, sr_connect_local_socket_reply *out);

/* Confirms that the client has read the secret of ConnectLocalSocket from its Unix socket. No other request may be pending. After the reply, both sides close the TCP socket, and send all frames over the Unix socket without TLS. */
typedef struct sr_move_to_local_socket_request {
    char unused; /* no fields */
} sr_move_to_local_socket_request;

/* Answers MoveToLocalSocket. */
typedef struct sr_move_to_local_socket_reply {
    char unused; /* no fields */
} sr_move_to_local_socket_reply;
bool sr_write_move_to_local_socket(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_move_to_local_socket_request *r);
bool sr_read_move_to_local_socket(sr_reader *r, sr_arena *a, sr_move_to_local_socket_reply *out);

/* Returns the reply to a request that can't be sent again, and waits for it if the request still runs. An HSM keeps the replies to the newest eight such requests of each instance, except Update and Finish. */
typedef struct sr_get_lost_reply_request {
    uint64_t request; /* the id of that request */
} sr_get_lost_reply_request;

/* Answers GetLostReply. */
typedef struct sr_get_lost_reply_reply {
    sr_bytes frame; /* without its length; empty if this HSM does not know the request */
} sr_get_lost_reply_reply;
bool sr_write_get_lost_reply(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_lost_reply_request *r);
bool sr_read_get_lost_reply(sr_reader *r, sr_arena *a, sr_get_lost_reply_reply *out);

/* C_Login. All sessions of the instance are then logged in. */
typedef struct sr_login_request {
    uint64_t user_type; /* UserType */
    sr_bytes pin; /* 'user:password', UTF-8 */
} sr_login_request;

/* Answers Login. */
typedef struct sr_login_reply {
    sr_bytes ticket; /* opaque; the client sends it with Attach */
    uint64_t lifetime; /* seconds; a client in use fetches the next ticket after half of this time. The ticket itself does not expire */
} sr_login_reply;
bool sr_write_login(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_login_request *r);
bool sr_read_login(sr_reader *r, sr_arena *a, sr_login_reply *out);

/* C_Login with CKU_CONTEXT_SPECIFIC. The logged-in user confirms one operation with a key that needs this (CKA_ALWAYS_AUTHENTICATE): the one that was started in this session. */
typedef struct sr_login_for_use_request {
    uint64_t session; /* session id */
    uint64_t use; /* Use; 0: the next operation without a C_…Init function (wrap, unwrap, derive) */
    uint64_t key; /* handle; 0 if use is 0 */
    sr_bytes pin; /* 'user:password' or the password */
} sr_login_for_use_request;

/* Answers LoginForUse. */
typedef struct sr_login_for_use_reply {
    char unused; /* no fields */
} sr_login_for_use_reply;
bool sr_write_login_for_use(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_login_for_use_request *r);
bool sr_read_login_for_use(sr_reader *r, sr_arena *a, sr_login_for_use_reply *out);

/* C_Logout. */
typedef struct sr_logout_request {
    char unused; /* no fields */
} sr_logout_request;

/* Answers Logout. */
typedef struct sr_logout_reply {
    char unused; /* no fields */
} sr_logout_reply;
bool sr_write_logout(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_logout_request *r);
bool sr_read_logout(sr_reader *r, sr_arena *a, sr_logout_reply *out);

/* Returns a new ticket for the same login. Clients need one after the user has changed their own password, and from time to time. */
typedef struct sr_renew_ticket_request {
    char unused; /* no fields */
} sr_renew_ticket_request;

/* Answers RenewTicket. */
typedef struct sr_renew_ticket_reply {
    sr_bytes ticket; /* opaque */
    uint64_t lifetime; /* seconds */
} sr_renew_ticket_reply;
bool sr_write_renew_ticket(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_renew_ticket_request *r);
bool sr_read_renew_ticket(sr_reader *r, sr_arena *a, sr_renew_ticket_reply *out);

/* C_SetPIN. Changes the logged-in user's own password. */
typedef struct sr_set_pin_request {
    uint64_t session; /* session id */
    sr_bytes old_pin; /* 'user:password' or the password */
    sr_bytes new_pin; /* 'user:password' or the password */
} sr_set_pin_request;

/* Answers SetPin. */
typedef struct sr_set_pin_reply {
    char unused; /* no fields */
} sr_set_pin_reply;
bool sr_write_set_pin(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_set_pin_request *r);
bool sr_read_set_pin(sr_reader *r, sr_arena *a, sr_set_pin_reply *out);

/* C_InitPIN, for admins. Creates the crypto-user that the PIN names. If that user exists, sets this password and unlocks the user. */
typedef struct sr_init_pin_request {
    uint64_t session; /* session id */
    sr_bytes pin; /* 'user:password', UTF-8 */
} sr_init_pin_request;

/* Answers InitPin. */
typedef struct sr_init_pin_reply {
    char unused; /* no fields */
} sr_init_pin_reply;
bool sr_write_init_pin(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_init_pin_request *r);
bool sr_read_init_pin(sr_reader *r, sr_arena *a, sr_init_pin_reply *out);

/* C_InitToken, only in development mode. Deletes all token objects, and all users except admin. */
typedef struct sr_init_token_request {
    sr_bytes pin; /* the new password of admin */
    sr_bytes label; /* the token's label until the HSM stops, UTF-8 */
} sr_init_token_request;

/* Answers InitToken. */
typedef struct sr_init_token_reply {
    char unused; /* no fields */
} sr_init_token_reply;
bool sr_write_init_token(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_init_token_request *r);
bool sr_read_init_token(sr_reader *r, sr_arena *a, sr_init_token_reply *out);

/* Only in development mode. Deletes all token objects, the scheduled deletions of KMS keys, and all users except admin and one crypto-user. Refused if admins have changed the cluster in other ways. */
typedef struct sr_reset_cluster_request {
    sr_bytes pin; /* 'user:password' of the crypto-user; admin gets the same password */
} sr_reset_cluster_request;

/* Answers ResetCluster. */
typedef struct sr_reset_cluster_reply {
    char unused; /* no fields */
} sr_reset_cluster_reply;
bool sr_write_reset_cluster(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_reset_cluster_request *r);
bool sr_read_reset_cluster(sr_reader *r, sr_arena *a, sr_reset_cluster_reply *out);

/* Returns the data for C_GetTokenInfo and C_GetSlotInfo. */
typedef struct sr_get_token_info_request {
    char unused; /* no fields */
} sr_get_token_info_request;

/* Answers GetTokenInfo. */
typedef struct sr_get_token_info_reply {
    sr_bytes label; /* token label */
    sr_bytes model;
    sr_bytes serial;
    uint64_t flags; /* CKF_… of CK_TOKEN_INFO */
    uint64_t max_sessions; /* limit for one instance */
    uint64_t sessions; /* open sessions of this instance */
    uint64_t rw_sessions; /* open read-write sessions of this instance */
    uint64_t min_pin; /* bytes, including user name and colon */
    uint64_t max_pin; /* bytes */
    uint64_t firmware_major;
    uint64_t firmware_minor;
    sr_bytes utc_time; /* YYYYMMDDhhmmss00 */
} sr_get_token_info_reply;
bool sr_write_get_token_info(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_token_info_request *r);
bool sr_read_get_token_info(sr_reader *r, sr_arena *a, sr_get_token_info_reply *out);

/* Returns all mechanisms with their details. */
typedef struct sr_get_mechanisms_request {
    char unused; /* no fields */
} sr_get_mechanisms_request;

/* Answers GetMechanisms. */
typedef struct sr_get_mechanisms_reply {
    struct { const struct sr_mechanism_info *items; size_t count; bool present; } mechanisms;
} sr_get_mechanisms_reply;
bool sr_write_get_mechanisms(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_mechanisms_request *r);
bool sr_read_get_mechanisms(sr_reader *r, sr_arena *a, sr_get_mechanisms_reply *out);

/* C_OpenSession. The client chooses the id: a number that the instance has never used before, times two, plus one if the session is read-write. If the HSM does not know a session, for example after a restart, the first request that uses the session opens it. */
typedef struct sr_open_session_request {
    uint64_t session; /* session id */
} sr_open_session_request;

/* Answers OpenSession. */
typedef struct sr_open_session_reply {
    char unused; /* no fields */
} sr_open_session_reply;
bool sr_write_open_session(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_open_session_request *r);
bool sr_read_open_session(sr_reader *r, sr_arena *a, sr_open_session_reply *out);

/* Ends the session and its operations, and deletes its session objects. */
typedef struct sr_close_session_request {
    uint64_t session; /* session id */
} sr_close_session_request;

/* Answers CloseSession. */
typedef struct sr_close_session_reply {
    char unused; /* no fields */
} sr_close_session_reply;
bool sr_write_close_session(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_close_session_request *r);
bool sr_read_close_session(sr_reader *r, sr_arena *a, sr_close_session_reply *out);

/* Ends all sessions of the instance and logs it out. */
typedef struct sr_close_all_sessions_request {
    char unused; /* no fields */
} sr_close_all_sessions_request;

/* Answers CloseAllSessions. */
typedef struct sr_close_all_sessions_reply {
    char unused; /* no fields */
} sr_close_all_sessions_reply;
bool sr_write_close_all_sessions(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_close_all_sessions_request *r);
bool sr_read_close_all_sessions(sr_reader *r, sr_arena *a, sr_close_all_sessions_reply *out);

/*  */
typedef struct sr_get_session_info_request {
    uint64_t session; /* session id */
} sr_get_session_info_request;

/* Answers GetSessionInfo. */
typedef struct sr_get_session_info_reply {
    uint64_t state; /* CK_STATE */
} sr_get_session_info_reply;
bool sr_write_get_session_info(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_session_info_request *r);
bool sr_read_get_session_info(sr_reader *r, sr_arena *a, sr_get_session_info_reply *out);

/* C_CreateObject. */
typedef struct sr_create_object_request {
    uint64_t session; /* session id */
    uint64_t creation; /* number that the instance gives to this creation; a retry with the same number returns the same handle */
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
} sr_create_object_request;

/* Answers CreateObject. */
typedef struct sr_create_object_reply {
    uint64_t handle;
} sr_create_object_reply;
bool sr_write_create_object(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_create_object_request *r);
bool sr_read_create_object(sr_reader *r, sr_arena *a, sr_create_object_reply *out);

/* C_CopyObject. */
typedef struct sr_copy_object_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject */
    uint64_t handle;
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
} sr_copy_object_request;

/* Answers CopyObject. */
typedef struct sr_copy_object_reply {
    uint64_t handle; /* the copy */
} sr_copy_object_reply;
bool sr_write_copy_object(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_copy_object_request *r);
bool sr_read_copy_object(sr_reader *r, sr_arena *a, sr_copy_object_reply *out);

/* C_DestroyObject. */
typedef struct sr_destroy_object_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject: a retry gets the answer of the first request */
    uint64_t handle;
} sr_destroy_object_request;

/* Answers DestroyObject. */
typedef struct sr_destroy_object_reply {
    char unused; /* no fields */
} sr_destroy_object_reply;
bool sr_write_destroy_object(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_destroy_object_request *r);
bool sr_read_destroy_object(sr_reader *r, sr_arena *a, sr_destroy_object_reply *out);

/* C_GetAttributeValue. */
typedef struct sr_get_attributes_request {
    uint64_t session; /* session id */
    uint64_t handle;
    struct { const uint64_t *items; size_t count; bool present; } types; /* CK_ATTRIBUTE_TYPE of each attribute */
} sr_get_attributes_request;

/* Answers GetAttributes. */
typedef struct sr_get_attributes_reply {
    struct { const struct sr_attribute_result *items; size_t count; bool present; } results; /* in the order of the request */
} sr_get_attributes_reply;
bool sr_write_get_attributes(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_attributes_request *r);
bool sr_read_get_attributes(sr_reader *r, sr_arena *a, sr_get_attributes_reply *out);

/* C_SetAttributeValue. The HSM recognises a repeated request by its id, and changes nothing. */
typedef struct sr_set_attributes_request {
    uint64_t session; /* session id */
    uint64_t handle;
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
} sr_set_attributes_request;

/* Answers SetAttributes. */
typedef struct sr_set_attributes_reply {
    char unused; /* no fields */
} sr_set_attributes_reply;
bool sr_write_set_attributes(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_set_attributes_request *r);
bool sr_read_set_attributes(sr_reader *r, sr_arena *a, sr_set_attributes_reply *out);

/* Returns one page of the objects that match: own objects, then shared ones, then all others, each group ordered by handle. In a search by label or id, an own match hides the last group. */
typedef struct sr_find_objects_request {
    uint64_t session; /* session id */
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
    uint64_t after; /* 0, or the last handle of the previous page */
    uint64_t limit; /* at most 4096 */
    struct { const uint64_t *items; size_t count; bool present; } key_types; /* CK_KEY_TYPE of the keys to return; empty: all types */
} sr_find_objects_request;

/* Answers FindObjects. */
typedef struct sr_find_objects_reply {
    struct { const uint64_t *items; size_t count; bool present; } handles;
    bool more; /* whether another page may follow */
} sr_find_objects_reply;
bool sr_write_find_objects(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_find_objects_request *r);
bool sr_read_find_objects(sr_reader *r, sr_arena *a, sr_find_objects_reply *out);

/* C_GetObjectSize. */
typedef struct sr_get_object_size_request {
    uint64_t session; /* session id */
    uint64_t handle;
} sr_get_object_size_request;

/* Answers GetObjectSize. */
typedef struct sr_get_object_size_reply {
    uint64_t size; /* bytes */
} sr_get_object_size_reply;
bool sr_write_get_object_size(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_object_size_request *r);
bool sr_read_get_object_size(sr_reader *r, sr_arena *a, sr_get_object_size_reply *out);

/* Returns attributes of several objects, which the client may cache for a short time. The reply leaves out objects that the caller can't see, objects that don't fit, and secret values that the caller may be able to read. */
typedef struct sr_prefetch_attributes_request {
    uint64_t session; /* session id */
    struct { const uint64_t *items; size_t count; bool present; } handles;
    struct { const uint64_t *items; size_t count; bool present; } types; /* CK_ATTRIBUTE_TYPE of each attribute */
} sr_prefetch_attributes_request;

/* Answers PrefetchAttributes. */
typedef struct sr_prefetch_attributes_reply {
    struct { const struct sr_found_key *items; size_t count; bool present; } objects; /* in the order of the request */
    uint64_t valid_for; /* milliseconds from the sending of the request in which the values may be used. This time ends within revocation-within after the HSM's last reading of the store */
} sr_prefetch_attributes_reply;
bool sr_write_prefetch_attributes(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_prefetch_attributes_request *r);
bool sr_read_prefetch_attributes(sr_reader *r, sr_arena *a, sr_prefetch_attributes_reply *out);

/* C_GenerateKey. */
typedef struct sr_generate_key_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject */
    sr_mechanism mechanism;
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
    struct { const struct sr_key_user *items; size_t count; bool present; } share_with; /* crypto-users who may use the new secret or private key from the beginning */
    struct { uint64_t value; bool present; } manage_quorum; /* number of approvals needed to manage the key: 0, or 2 to 8 */
    struct { uint64_t value; bool present; } use_quorum; /* number of approvals needed to use the key: 0, or 2 to 8 */
} sr_generate_key_request;

/* Answers GenerateKey. */
typedef struct sr_generate_key_reply {
    uint64_t handle;
} sr_generate_key_reply;
bool sr_write_generate_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_generate_key_request *r);
bool sr_read_generate_key(sr_reader *r, sr_arena *a, sr_generate_key_reply *out);

/* C_GenerateKeyPair. */
typedef struct sr_generate_key_pair_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject */
    sr_mechanism mechanism;
    struct { const struct sr_attribute *items; size_t count; bool present; } public_template;
    struct { const struct sr_attribute *items; size_t count; bool present; } private_template;
    struct { const struct sr_key_user *items; size_t count; bool present; } share_with; /* crypto-users who may use the new private key from the beginning */
    struct { uint64_t value; bool present; } manage_quorum; /* number of approvals needed to manage the key: 0, or 2 to 8 */
    struct { uint64_t value; bool present; } use_quorum; /* number of approvals needed to use the key: 0, or 2 to 8 */
} sr_generate_key_pair_request;

/* Answers GenerateKeyPair. */
typedef struct sr_generate_key_pair_reply {
    uint64_t public_handle;
    uint64_t private_handle;
} sr_generate_key_pair_reply;
bool sr_write_generate_key_pair(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_generate_key_pair_request *r);
bool sr_read_generate_key_pair(sr_reader *r, sr_arena *a, sr_generate_key_pair_reply *out);

/* C_WrapKey. */
typedef struct sr_wrap_key_request {
    uint64_t session; /* session id */
    sr_mechanism mechanism;
    uint64_t wrapping_key; /* handle */
    uint64_t key; /* handle */
} sr_wrap_key_request;

/* Answers WrapKey. */
typedef struct sr_wrap_key_reply {
    sr_bytes wrapped;
    sr_bytes iv; /* present if the HSM generated it; the client writes it into the caller's parameter */
} sr_wrap_key_reply;
bool sr_write_wrap_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_wrap_key_request *r);
bool sr_read_wrap_key(sr_reader *r, sr_arena *a, sr_wrap_key_reply *out);

/* C_UnwrapKey. */
typedef struct sr_unwrap_key_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject */
    sr_mechanism mechanism;
    uint64_t unwrapping_key; /* handle */
    sr_bytes wrapped;
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
    struct { const struct sr_key_user *items; size_t count; bool present; } share_with; /* crypto-users who may use the new secret or private key from the beginning */
    struct { uint64_t value; bool present; } manage_quorum; /* number of approvals needed to manage the key: 0, or 2 to 8 */
    struct { uint64_t value; bool present; } use_quorum; /* number of approvals needed to use the key: 0, or 2 to 8 */
} sr_unwrap_key_request;

/* Answers UnwrapKey. */
typedef struct sr_unwrap_key_reply {
    uint64_t handle;
} sr_unwrap_key_reply;
bool sr_write_unwrap_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_unwrap_key_request *r);
bool sr_read_unwrap_key(sr_reader *r, sr_arena *a, sr_unwrap_key_reply *out);

/* C_DeriveKey. */
typedef struct sr_derive_key_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject */
    sr_mechanism mechanism;
    uint64_t base_key; /* handle */
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
} sr_derive_key_request;

/* Answers DeriveKey. */
typedef struct sr_derive_key_reply {
    uint64_t handle;
} sr_derive_key_reply;
bool sr_write_derive_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_derive_key_request *r);
bool sr_read_derive_key(sr_reader *r, sr_arena *a, sr_derive_key_reply *out);

/* C_EncapsulateKey (PKCS#11 3.2). */
typedef struct sr_encapsulate_key_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject */
    sr_mechanism mechanism;
    uint64_t public_key; /* handle */
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
} sr_encapsulate_key_request;

/* Answers EncapsulateKey. */
typedef struct sr_encapsulate_key_reply {
    sr_bytes ciphertext;
    uint64_t handle;
} sr_encapsulate_key_reply;
bool sr_write_encapsulate_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_encapsulate_key_request *r);
bool sr_read_encapsulate_key(sr_reader *r, sr_arena *a, sr_encapsulate_key_reply *out);

/* C_DecapsulateKey (PKCS#11 3.2). */
typedef struct sr_decapsulate_key_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject */
    sr_mechanism mechanism;
    uint64_t private_key; /* handle */
    sr_bytes ciphertext;
    struct { const struct sr_attribute *items; size_t count; bool present; } template;
} sr_decapsulate_key_request;

/* Answers DecapsulateKey. */
typedef struct sr_decapsulate_key_reply {
    uint64_t handle;
} sr_decapsulate_key_reply;
bool sr_write_decapsulate_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_decapsulate_key_request *r);
bool sr_read_decapsulate_key(sr_reader *r, sr_arena *a, sr_decapsulate_key_reply *out);

/* Generates a token key or a pair of token keys, unless the user owns a key with the same class, type and label. The check and the creation are one commit. If the connection closes before that commit, nothing is created. */
typedef struct sr_generate_unique_key_request {
    uint64_t session; /* session id */
    uint64_t creation; /* as in CreateObject */
    sr_mechanism mechanism;
    struct { const struct sr_attribute *items; size_t count; bool present; } template; /* of the secret or private key */
    struct { const struct sr_attribute *items; size_t count; bool present; } public_template; /* empty for a secret key */
} sr_generate_unique_key_request;

/* Answers GenerateUniqueKey. */
typedef struct sr_generate_unique_key_reply {
    struct { uint64_t value; bool present; } handle; /* of the secret or private key; absent if the label is in use */
} sr_generate_unique_key_reply;
bool sr_write_generate_unique_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_generate_unique_key_request *r);
bool sr_read_generate_unique_key(sr_reader *r, sr_arena *a, sr_generate_unique_key_reply *out);

/* Makes sure that this HSM does not store the token objects of a request from now on. That request then fails with CKR_FUNCTION_CANCELED. */
typedef struct sr_cancel_creation_request {
    uint64_t creation; /* the number of that request */
} sr_cancel_creation_request;

/* Answers CancelCreation. */
typedef struct sr_cancel_creation_reply {
    struct { uint64_t value; bool present; } handle; /* present if the object was already created; for a pair, the private key */
} sr_cancel_creation_reply;
bool sr_write_cancel_creation(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_cancel_creation_request *r);
bool sr_read_cancel_creation(sr_reader *r, sr_arena *a, sr_cancel_creation_reply *out);

/* Derives a generic secret and returns its value, without creating an object. It is permitted if DeriveKey could create a key with this value that is extractable and not sensitive. */
typedef struct sr_derive_secret_request {
    uint64_t session; /* session id */
    sr_mechanism mechanism;
    uint64_t base_key; /* handle */
    uint64_t length; /* bytes */
} sr_derive_secret_request;

/* Answers DeriveSecret. */
typedef struct sr_derive_secret_reply {
    sr_bytes secret;
} sr_derive_secret_reply;
bool sr_write_derive_secret(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_derive_secret_request *r);
bool sr_read_derive_secret(sr_reader *r, sr_arena *a, sr_derive_secret_reply *out);

/* Checks whether an operation is allowed before it starts (C_SignInit and similar functions), and returns how long its output will be. For n bytes of input the length is `fixed` if that is not 0, else (n + `add`) rounded up to a multiple of `block`. */
typedef struct sr_prepare_request {
    uint64_t session; /* session id */
    uint64_t use; /* Use */
    sr_mechanism mechanism;
    uint64_t key; /* handle; 0 for a digest */
} sr_prepare_request;

/* Answers Prepare. */
typedef struct sr_prepare_reply {
    uint64_t fixed; /* bytes */
    uint64_t add; /* bytes */
    uint64_t block; /* bytes, at least 1 */
    uint64_t max_input; /* longest input of an operation in one part, in bytes; 0: no limit */
    bool multipart; /* whether Begin supports this operation */
    bool cacheable; /* whether the client may reuse this result for the same login, key, mechanism and parameter, as long as the epoch and the key's version do not change */
    uint64_t key_version; /* version of the key that was checked */
    bool resends; /* whether Finish may ask for the whole input again; the client must then keep the input */
} sr_prepare_reply;
bool sr_write_prepare(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_prepare_request *r);
bool sr_read_prepare(sr_reader *r, sr_arena *a, sr_prepare_reply *out);

/* Does a whole operation in one frame. */
typedef struct sr_perform_request {
    uint64_t session; /* session id */
    uint64_t use; /* Use */
    sr_mechanism mechanism;
    uint64_t key; /* handle; 0 for a digest */
    sr_bytes data; /* input */
    sr_bytes signature; /* the signature to verify */
} sr_perform_request;

/* Answers Perform. */
typedef struct sr_perform_reply {
    sr_bytes data; /* output; empty for Verify */
    sr_bytes iv; /* present if the HSM generated it; the client writes it into the caller's parameter */
} sr_perform_reply;
bool sr_write_perform(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_perform_request *r);
bool sr_read_perform(sr_reader *r, sr_arena *a, sr_perform_reply *out);

/* Like Perform, for a program that serves requests itself. The HSM records the id of that program's request in its audit log. */
typedef struct sr_perform_for_request {
    sr_bytes request; /* id of that request, a UUID */
    uint64_t session; /* this and the following fields are as in Perform */
    uint64_t use;
    sr_mechanism mechanism;
    uint64_t key;
    sr_bytes data;
} sr_perform_for_request;

/* Answers PerformFor. */
typedef struct sr_perform_for_reply {
    sr_bytes data;
    sr_bytes iv;
} sr_perform_for_reply;
bool sr_write_perform_for(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_perform_for_request *r);
bool sr_read_perform_for(sr_reader *r, sr_arena *a, sr_perform_for_reply *out);

/* Starts an operation in several parts. A session can have one open operation of each use. */
typedef struct sr_begin_request {
    uint64_t session; /* session id */
    uint64_t use; /* Use */
    sr_mechanism mechanism;
    uint64_t key; /* handle; 0 for a digest */
} sr_begin_request;

/* Answers Begin. */
typedef struct sr_begin_reply {
    sr_bytes iv; /* as in Perform */
} sr_begin_reply;
bool sr_write_begin(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_begin_request *r);
bool sr_read_begin(sr_reader *r, sr_arena *a, sr_begin_reply *out);

/* Processes one part of the input. */
typedef struct sr_update_request {
    uint64_t session; /* session id */
    uint64_t use; /* Use */
    sr_bytes data; /* input */
    struct { uint64_t value; bool present; } key; /* C_DigestKey: the key whose value is the input */
} sr_update_request;

/* Answers Update. */
typedef struct sr_update_reply {
    sr_bytes data; /* output, if any */
} sr_update_reply;
bool sr_write_update(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_update_request *r);
bool sr_read_update(sr_reader *r, sr_arena *a, sr_update_reply *out);

/* Ends an operation in several parts. */
typedef struct sr_finish_request {
    uint64_t session; /* session id */
    uint64_t use; /* Use */
    sr_bytes signature; /* the signature to verify */
} sr_finish_request;

/* Answers Finish. */
typedef struct sr_finish_reply {
    sr_bytes data; /* output, if any */
    bool again; /* true: the input is authentic, but it was too long for the HSM to keep the output. The operation stays open and returns its output while the client sends the same input again */
} sr_finish_reply;
bool sr_write_finish(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_finish_request *r);
bool sr_read_finish(sr_reader *r, sr_arena *a, sr_finish_reply *out);

/* Drops an operation in several parts. It succeeds also if no such operation is open. */
typedef struct sr_cancel_request {
    uint64_t session; /* session id */
    uint64_t use; /* Use */
} sr_cancel_request;

/* Answers Cancel. */
typedef struct sr_cancel_reply {
    char unused; /* no fields */
} sr_cancel_reply;
bool sr_write_cancel(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_cancel_request *r);
bool sr_read_cancel(sr_reader *r, sr_arena *a, sr_cancel_reply *out);

/* C_GenerateRandom. */
typedef struct sr_generate_random_request {
    uint64_t length; /* bytes, at most 1048576 */
} sr_generate_random_request;

/* Answers GenerateRandom. */
typedef struct sr_generate_random_reply {
    sr_bytes data;
} sr_generate_random_reply;
bool sr_write_generate_random(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_generate_random_request *r);
bool sr_read_generate_random(sr_reader *r, sr_arena *a, sr_generate_random_reply *out);

/* C_SeedRandom. The HSM adds the seed to its own random sources and never relies on it. */
typedef struct sr_seed_random_request {
    sr_bytes seed;
} sr_seed_random_request;

/* Answers SeedRandom. */
typedef struct sr_seed_random_reply {
    char unused; /* no fields */
} sr_seed_random_reply;
bool sr_write_seed_random(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_seed_random_request *r);
bool sr_read_seed_random(sr_reader *r, sr_arena *a, sr_seed_random_reply *out);

/* Sets the first admin's password. This needs the one-time code that CreateCluster returned. Then the cluster is active. */
typedef struct sr_activate_request {
    sr_bytes code; /* the one-time code of CreateCluster */
    sr_bytes password; /* the admin's new password */
} sr_activate_request;

/* Answers Activate. */
typedef struct sr_activate_reply {
    char unused; /* no fields */
} sr_activate_reply;
bool sr_write_activate(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_activate_request *r);
bool sr_read_activate(sr_reader *r, sr_arena *a, sr_activate_reply *out);

/* Creates a user. For admins. */
typedef struct sr_create_user_request {
    sr_bytes name;
    uint64_t role; /* Role */
    sr_bytes password;
} sr_create_user_request;

/* Answers CreateUser. */
typedef struct sr_create_user_reply {
    char unused; /* no fields */
} sr_create_user_reply;
bool sr_write_create_user(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_create_user_request *r);
bool sr_read_create_user(sr_reader *r, sr_arena *a, sr_create_user_reply *out);

/* Deletes a user who owns no keys. For admins. */
typedef struct sr_delete_user_request {
    sr_bytes name;
    uint64_t role; /* Role */
} sr_delete_user_request;

/* Answers DeleteUser. */
typedef struct sr_delete_user_reply {
    char unused; /* no fields */
} sr_delete_user_reply;
bool sr_write_delete_user(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_delete_user_request *r);
bool sr_read_delete_user(sr_reader *r, sr_arena *a, sr_delete_user_reply *out);

/* Deletes a crypto user like DeleteUser, and gives the user's keys and other objects to a new owner in the same transaction. If there are too many objects for one transaction, they change owner in several. Repeat the request if it is interrupted. */
typedef struct sr_delete_key_owner_request {
    sr_bytes name;
    sr_bytes new_owner; /* another crypto-user */
} sr_delete_key_owner_request;

/* Answers DeleteKeyOwner. */
typedef struct sr_delete_key_owner_reply {
    uint64_t objects; /* number of objects that the new owner got */
} sr_delete_key_owner_reply;
bool sr_write_delete_key_owner(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_delete_key_owner_request *r);
bool sr_read_delete_key_owner(sr_reader *r, sr_arena *a, sr_delete_key_owner_reply *out);

/* Changes a password and ends all logins of that user. For the user and for admins. */
typedef struct sr_change_password_request {
    sr_bytes name;
    uint64_t role; /* Role */
    sr_bytes password;
    bool withdraw_approvals; /* true: the user's key can no longer be used for approvals */
    bool withdraw_multi_factor; /* true: the user's key can no longer be used as second factor */
} sr_change_password_request;

/* Answers ChangePassword. */
typedef struct sr_change_password_reply {
    char unused; /* no fields */
} sr_change_password_reply;
bool sr_write_change_password(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_change_password_request *r);
bool sr_read_change_password(sr_reader *r, sr_arena *a, sr_change_password_reply *out);

/* Lists the users. No login needed. */
typedef struct sr_list_users_request {
    sr_bytes after; /* empty, or the last name of the previous page */
} sr_list_users_request;

/* Answers ListUsers. */
typedef struct sr_list_users_reply {
    struct { const struct sr_user *items; size_t count; bool present; } users; /* ordered by name */
    bool more;
} sr_list_users_reply;
bool sr_write_list_users(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_users_request *r);
bool sr_read_list_users(sr_reader *r, sr_arena *a, sr_list_users_reply *out);

/* Describes the cluster and this HSM. No login needed. */
typedef struct sr_get_cluster_info_request {
    char unused; /* no fields */
} sr_get_cluster_info_request;

/* Answers GetClusterInfo. */
typedef struct sr_get_cluster_info_reply {
    sr_bytes cluster; /* cluster id */
    sr_bytes hsm; /* HSM id */
    uint64_t state; /* HsmState */
    sr_bytes mode; /* FIPS or NON_FIPS */
    bool fips_provider; /* whether a FIPS provider is loaded and its self-test ran */
    sr_bytes root_of_trust; /* file, passphrase, shares, tpm2, tpm2+passphrase, pkcs11 or kms */
    sr_bytes version; /* of the HSM's software */
} sr_get_cluster_info_reply;
bool sr_write_get_cluster_info(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_cluster_info_request *r);
bool sr_read_get_cluster_info(sr_reader *r, sr_arena *a, sr_get_cluster_info_reply *out);

/* Starts the registration of a key with which the logged-in user will sign approvals. */
typedef struct sr_begin_quorum_registration_request {
    char unused; /* no fields */
} sr_begin_quorum_registration_request;

/* Answers BeginQuorumRegistration. */
typedef struct sr_begin_quorum_registration_reply {
    sr_bytes challenge; /* the user signs the SHA-256 of it */
} sr_begin_quorum_registration_reply;
bool sr_write_begin_quorum_registration(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_begin_quorum_registration_request *r);
bool sr_read_begin_quorum_registration(sr_reader *r, sr_arena *a, sr_begin_quorum_registration_reply *out);

/* Registers the key with which the logged-in user will sign approvals. */
typedef struct sr_register_quorum_key_request {
    sr_bytes key; /* SubjectPublicKeyInfo */
    sr_bytes challenge; /* from BeginQuorumRegistration */
    sr_bytes signature; /* over the SHA-256 of the challenge, by the new key */
} sr_register_quorum_key_request;

/* Answers RegisterQuorumKey. */
typedef struct sr_register_quorum_key_reply {
    char unused; /* no fields */
} sr_register_quorum_key_reply;
bool sr_write_register_quorum_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_register_quorum_key_request *r);
bool sr_read_register_quorum_key(sr_reader *r, sr_arena *a, sr_register_quorum_key_reply *out);

/* Returns a challenge for a multi-factor login. No login needed; any user name gets a challenge. */
typedef struct sr_begin_mfa_login_request {
    uint64_t user_type; /* UserType */
    sr_bytes name;
} sr_begin_mfa_login_request;

/* Answers BeginMfaLogin. */
typedef struct sr_begin_mfa_login_reply {
    sr_bytes challenge; /* the user signs these 32 bytes as a digest, without hashing them again */
} sr_begin_mfa_login_reply;
bool sr_write_begin_mfa_login(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_begin_mfa_login_request *r);
bool sr_read_begin_mfa_login(sr_reader *r, sr_arena *a, sr_begin_mfa_login_reply *out);

/* Logs in a user with a second factor. Login refuses such users. */
typedef struct sr_login_with_mfa_request {
    uint64_t user_type; /* UserType */
    sr_bytes pin; /* 'user:password', UTF-8 */
    sr_bytes challenge; /* from BeginMfaLogin; valid only once */
    sr_bytes signature; /* over the challenge, by the key that the user registered */
} sr_login_with_mfa_request;

/* Answers LoginWithMfa. */
typedef struct sr_login_with_mfa_reply {
    sr_bytes ticket; /* as in Login */
    uint64_t lifetime; /* seconds */
} sr_login_with_mfa_reply;
bool sr_write_login_with_mfa(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_login_with_mfa_request *r);
bool sr_read_login_with_mfa(sr_reader *r, sr_arena *a, sr_login_with_mfa_reply *out);

/* Returns a challenge for registering a key as a user's second factor. For the user and for admins. */
typedef struct sr_begin_mfa_registration_request {
    sr_bytes name;
    uint64_t role; /* Role */
} sr_begin_mfa_registration_request;

/* Answers BeginMfaRegistration. */
typedef struct sr_begin_mfa_registration_reply {
    sr_bytes challenge; /* signed as in BeginMfaLogin */
} sr_begin_mfa_registration_reply;
bool sr_write_begin_mfa_registration(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_begin_mfa_registration_request *r);
bool sr_read_begin_mfa_registration(sr_reader *r, sr_arena *a, sr_begin_mfa_registration_reply *out);

/* Turns a user's second factor on or off. For the user and for admins. All logins of the user end, except the login that made this request. */
typedef struct sr_change_mfa_request {
    sr_bytes name;
    uint64_t role; /* Role */
    bool change_quorum; /* true: the key is also used for approvals */
    sr_bytes key; /* SubjectPublicKeyInfo; absent: the second factor is turned off */
    sr_bytes challenge; /* from BeginMfaRegistration; only together with a key */
    sr_bytes signature; /* over the challenge, by the new key; only together with a key */
    sr_bytes password; /* the user's new password, if it is to change too */
} sr_change_mfa_request;

/* Answers ChangeMfa. */
typedef struct sr_change_mfa_reply {
    char unused; /* no fields */
} sr_change_mfa_reply;
bool sr_write_change_mfa(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_change_mfa_request *r);
bool sr_read_change_mfa(sr_reader *r, sr_arena *a, sr_change_mfa_reply *out);

/* Lists what can be read of this HSM's audit log. For admins. The HSM records this request itself, and signs the head of the log up to it. */
typedef struct sr_list_audit_request {
    uint64_t after; /* 0, or the last segment of the previous page */
} sr_list_audit_request;

/* Answers ListAudit. */
typedef struct sr_list_audit_reply {
    sr_bytes cluster; /* cluster id */
    sr_bytes hsm; /* HSM id */
    sr_bytes head; /* the newest signed head of the log, JSON */
    sr_bytes certificates; /* the HSM's identity certificates, PEM */
    struct { const struct sr_audit_segment *items; size_t count; bool present; } segments; /* in order */
    bool more;
} sr_list_audit_reply;
bool sr_write_list_audit(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_audit_request *r);
bool sr_read_list_audit(sr_reader *r, sr_arena *a, sr_list_audit_reply *out);

/* Reads a part of an audit log segment. For admins. */
typedef struct sr_read_audit_request {
    uint64_t segment; /* number of the segment */
    bool compressed; /* whether to read the compressed form */
    uint64_t offset; /* in bytes from the start of the segment */
} sr_read_audit_request;

/* Answers ReadAudit. */
typedef struct sr_read_audit_reply {
    sr_bytes data; /* empty if nothing more can be read now */
    bool finished; /* true: nothing more will be written to the segment */
} sr_read_audit_reply;
bool sr_write_read_audit(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_read_audit_request *r);
bool sr_read_read_audit(sr_reader *r, sr_arena *a, sr_read_audit_reply *out);

/* Lists the former HSMs, whose audit logs no present HSM has. For admins. */
typedef struct sr_list_former_hsms_request {
    sr_bytes after; /* empty, or the last HSM of the previous page */
} sr_list_former_hsms_request;

/* Answers ListFormerHsms. */
typedef struct sr_list_former_hsms_reply {
    struct { const struct sr_former_hsm *items; size_t count; bool present; } hsms; /* in the order of their ids; empty after the last page */
} sr_list_former_hsms_reply;
bool sr_write_list_former_hsms(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_former_hsms_request *r);
bool sr_read_list_former_hsms(sr_reader *r, sr_arena *a, sr_list_former_hsms_reply *out);

/* Lets a crypto-user use a key. For the key's owner. */
typedef struct sr_share_key_request {
    uint64_t key; /* handle */
    sr_bytes user; /* a crypto-user's name */
} sr_share_key_request;

/* Answers ShareKey. */
typedef struct sr_share_key_reply {
    char unused; /* no fields */
} sr_share_key_reply;
bool sr_write_share_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_share_key_request *r);
bool sr_read_share_key(sr_reader *r, sr_arena *a, sr_share_key_reply *out);

/* Ends a crypto-user's right to use a key. For the key's owner. The user's next request is refused. */
typedef struct sr_unshare_key_request {
    uint64_t key; /* handle */
    sr_bytes user; /* a crypto-user's name */
} sr_unshare_key_request;

/* Answers UnshareKey. */
typedef struct sr_unshare_key_reply {
    char unused; /* no fields */
} sr_unshare_key_reply;
bool sr_write_unshare_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_unshare_key_request *r);
bool sr_read_unshare_key(sr_reader *r, sr_arena *a, sr_unshare_key_reply *out);

/* Returns who owns and who may use a key. For every user who can see the key. */
typedef struct sr_get_key_info_request {
    uint64_t key; /* handle */
} sr_get_key_info_request;

/* Answers GetKeyInfo. */
typedef struct sr_get_key_info_reply {
    sr_bytes owner; /* the crypto-user who created it */
    struct { const struct sr_key_user *items; size_t count; bool present; } shared_with; /* ordered by name */
    uint64_t manage_quorum; /* number of approvals needed to manage the key; 0: none */
    uint64_t use_quorum; /* number of approvals needed to use the key; 0: none */
} sr_get_key_info_reply;
bool sr_write_get_key_info(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_key_info_request *r);
bool sr_read_get_key_info(sr_reader *r, sr_arena *a, sr_get_key_info_reply *out);

/* Returns a crypto-user's last login, and the keys that the user owns or that are shared with the user. For admins and auditors. */
typedef struct sr_describe_user_request {
    sr_bytes name; /* the crypto-user */
    uint64_t after; /* 0, or the last handle of the previous page */
    sr_bytes new_owner; /* a crypto-user who would get the user's objects; or empty */
} sr_describe_user_request;

/* Answers DescribeUser. */
typedef struct sr_describe_user_reply {
    uint64_t last_login; /* seconds since 1970, up to a minute too early; 0 if the user has never logged in */
    uint64_t former_password_ends; /* seconds since 1970; 0 if no replaced password is valid */
    uint64_t owned; /* number of the user's objects of all classes */
    struct { const struct sr_user_key *items; size_t count; bool present; } keys; /* ordered by handle */
    bool more;
    struct { const struct sr_user_key *items; size_t count; bool present; } namesakes; /* the user's first objects that have the class and the label or id of an object of newOwner */
} sr_describe_user_reply;
bool sr_write_describe_user(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_describe_user_request *r);
bool sr_read_describe_user(sr_reader *r, sr_arena *a, sr_describe_user_reply *out);

/* Returns when a key was created, and when this HSM last used it. For every user who can see the key. */
typedef struct sr_get_key_times_request {
    uint64_t key; /* handle */
} sr_get_key_times_request;

/* Answers GetKeyTimes. */
typedef struct sr_get_key_times_reply {
    uint64_t created; /* seconds since 1970 */
    struct { uint64_t value; bool present; } unused; /* seconds since the last use; absent for a session key, and if this HSM has not used the key since it started */
} sr_get_key_times_reply;
bool sr_write_get_key_times(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_key_times_request *r);
bool sr_read_get_key_times(sr_reader *r, sr_arena *a, sr_get_key_times_reply *out);

/* Returns the keys that match a query and that the caller can see, with attributes, in the order of FindObjects. An empty query for one key, after a handle that has not ended a page, returns the key with the next higher handle. The query is in reverse Polish notation over a stack of booleans; one value must remain at the end. An empty query matches all keys. */
typedef struct sr_search_keys_request {
    uint64_t session; /* session id */
    struct { const struct sr_query_term *items; size_t count; bool present; } query; /* the steps in order */
    uint64_t after; /* 0, or the last handle of the previous page */
    uint64_t skip; /* number of matches to skip */
    uint64_t limit; /* at most 4096; with count, 0 means: only count */
    bool count; /* whether to count all matches */
    struct { const uint64_t *items; size_t count; bool present; } types; /* CK_ATTRIBUTE_TYPE of each attribute to read */
} sr_search_keys_request;

/* Answers SearchKeys. */
typedef struct sr_search_keys_reply {
    uint64_t total; /* number of all matches, independent of after and skip; 0 if count was not asked for */
    struct { const struct sr_found_key *items; size_t count; bool present; } keys; /* as many as fit into a frame */
    bool more; /* whether another page may follow */
} sr_search_keys_reply;
bool sr_write_search_keys(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_search_keys_request *r);
bool sr_read_search_keys(sr_reader *r, sr_arena *a, sr_search_keys_reply *out);

/* Returns a JSON statement about a key that the caller can see. It is signed by the HSM's identity key (ECDSA with SHA-384) and by the cluster's key (ECDSA with SHA-256), both DER. */
typedef struct sr_attest_key_request {
    uint64_t session; /* session id */
    uint64_t handle;
    sr_bytes nonce; /* chosen by the caller; it proves that the statement is new */
} sr_attest_key_request;

/* Answers AttestKey. */
typedef struct sr_attest_key_reply {
    sr_bytes statement; /* JSON; the signatures are over exactly these bytes */
    sr_bytes hsm_signature; /* by the key that both hsmCertificates certify */
    sr_bytes hsm_certificates; /* of the HSM's identity, PEM: the one issued by the owner and the one issued by the manufacturer */
    sr_bytes cluster_signature; /* by the key of the cluster certificate */
    sr_bytes cluster_certificate; /* PEM */
} sr_attest_key_reply;
bool sr_write_attest_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_attest_key_request *r);
bool sr_read_attest_key(sr_reader *r, sr_arena *a, sr_attest_key_reply *out);

/* Returns the health of this HSM. No login needed. */
typedef struct sr_get_health_request {
    char unused; /* no fields */
} sr_get_health_request;

/* Answers GetHealth. */
typedef struct sr_get_health_reply {
    sr_bytes cluster; /* cluster id */
    sr_bytes hsm; /* HSM id */
    uint64_t state; /* HsmState */
    sr_bytes version; /* of the HSM's software */
    uint64_t uptime; /* seconds */
    uint64_t epoch;
    uint64_t sequence;
    bool audit_full; /* whether there is no room left for the audit log */
    bool audit_failing; /* whether the HSM can't write its audit log */
    struct { const struct sr_certificate_life *items; size_t count; bool present; } certificates;
} sr_get_health_reply;
bool sr_write_get_health(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_health_request *r);
bool sr_read_get_health(sr_reader *r, sr_arena *a, sr_get_health_reply *out);

/* Returns which disks of this HSM are full. No login needed. Logins and uses of keys still work then, but changes are refused. */
typedef struct sr_get_full_disks_request {
    char unused; /* no fields */
} sr_get_full_disks_request;

/* Answers GetFullDisks. */
typedef struct sr_get_full_disks_reply {
    struct { const struct sr_disk *items; size_t count; bool present; } disks;
} sr_get_full_disks_reply;
bool sr_write_get_full_disks(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_full_disks_request *r);
bool sr_read_get_full_disks(sr_reader *r, sr_arena *a, sr_get_full_disks_reply *out);

/* Returns a request (CSR) for a new certificate of the cluster's present key, to be signed by the customer's CA. For admins. */
typedef struct sr_request_certificate_request {
    char unused; /* no fields */
} sr_request_certificate_request;

/* Answers RequestCertificate. */
typedef struct sr_request_certificate_reply {
    sr_bytes csr; /* PEM */
} sr_request_certificate_reply;
bool sr_write_request_certificate(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_request_certificate_request *r);
bool sr_read_request_certificate(sr_reader *r, sr_arena *a, sr_request_certificate_reply *out);

/* Replaces the cluster's certificate. For admins, with approvals for the service Cluster. The new one is for the present key, signed by the same or another customer's CA, or it is the first one for the next key (RequestNextKey). New connections use it; open connections continue. */
typedef struct sr_install_certificate_request {
    sr_bytes certificate; /* PEM */
    sr_bytes trust_anchor; /* PEM; issuing CA first */
} sr_install_certificate_request;

/* Answers InstallCertificate. */
typedef struct sr_install_certificate_reply {
    char unused; /* no fields */
} sr_install_certificate_reply;
bool sr_write_install_certificate(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_install_certificate_request *r);
bool sr_read_install_certificate(sr_reader *r, sr_arena *a, sr_install_certificate_reply *out);

/* Returns a request (CSR) for the first certificate of the key pair that will replace the cluster's present one, to be signed by the customer's CA. For admins. Until InstallCertificate has installed a certificate for that key, further calls return a request for the same key. */
typedef struct sr_request_next_key_request {
    char unused; /* no fields */
} sr_request_next_key_request;

/* Answers RequestNextKey. */
typedef struct sr_request_next_key_reply {
    sr_bytes csr; /* PEM */
    sr_bytes key_sha256; /* SHA-256 of the new key's SubjectPublicKeyInfo, in hex; configure clients with it in addition to the present one */
} sr_request_next_key_reply;
bool sr_write_request_next_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_request_next_key_request *r);
bool sr_read_request_next_key(sr_reader *r, sr_arena *a, sr_request_next_key_reply *out);

/* Returns what a client must remember to reach the cluster after planned changes. A client accepts the reply only from a server that has proved the present key in the TLS handshake. No login needed. */
typedef struct sr_get_cluster_trust_request {
    char unused; /* no fields */
} sr_get_cluster_trust_request;

/* Answers GetClusterTrust. */
typedef struct sr_get_cluster_trust_reply {
    sr_bytes key; /* SHA-256 of the SubjectPublicKeyInfo of the cluster's present TLS key, in hex */
    sr_bytes next_key; /* the same for the key from RequestNextKey; empty if there is none */
    sr_bytes trust_anchor; /* the customer's CA in PEM */
    struct { const struct sr_hsm_place *items; size_t count; bool present; } hsms; /* ordered by id */
} sr_get_cluster_trust_reply;
bool sr_write_get_cluster_trust(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_cluster_trust_request *r);
bool sr_read_get_cluster_trust(sr_reader *r, sr_arena *a, sr_get_cluster_trust_reply *out);

/* Lets a KMS server use key tokens in this cluster. For admins, with approvals for the service Cluster. */
typedef struct sr_enrol_kms_server_request {
    sr_bytes name; /* chosen by the admin */
    sr_bytes public_key; /* its instance key */
} sr_enrol_kms_server_request;

/* Answers EnrolKmsServer. */
typedef struct sr_enrol_kms_server_reply {
    char unused; /* no fields */
} sr_enrol_kms_server_reply;
bool sr_write_enrol_kms_server(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_enrol_kms_server_request *r);
bool sr_read_enrol_kms_server(sr_reader *r, sr_arena *a, sr_enrol_kms_server_reply *out);

/* Refuses a KMS server from its next request on. For admins, with approvals for the service Cluster. */
typedef struct sr_withdraw_kms_server_request {
    sr_bytes name; /* as enrolled */
} sr_withdraw_kms_server_request;

/* Answers WithdrawKmsServer. */
typedef struct sr_withdraw_kms_server_reply {
    char unused; /* no fields */
} sr_withdraw_kms_server_reply;
bool sr_write_withdraw_kms_server(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_withdraw_kms_server_request *r);
bool sr_read_withdraw_kms_server(sr_reader *r, sr_arena *a, sr_withdraw_kms_server_reply *out);

/* Lists the enrolled KMS servers. For admins. */
typedef struct sr_list_kms_servers_request {
    char unused; /* no fields */
} sr_list_kms_servers_request;

/* Answers ListKmsServers. */
typedef struct sr_list_kms_servers_reply {
    struct { const struct sr_kms_server *items; size_t count; bool present; } servers; /* ordered by name */
} sr_list_kms_servers_reply;
bool sr_write_list_kms_servers(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_kms_servers_request *r);
bool sr_read_list_kms_servers(sr_reader *r, sr_arena *a, sr_list_kms_servers_reply *out);

/* Returns the key under which the KMS encrypts its own records. Only enrolled KMS servers can call this and the following functions, if nothing else is stated. */
typedef struct sr_get_metadata_key_request {
    char unused; /* no fields */
} sr_get_metadata_key_request;

/* Answers GetMetadataKey. */
typedef struct sr_get_metadata_key_reply {
    sr_bytes key; /* 256 bits */
} sr_get_metadata_key_reply;
bool sr_write_get_metadata_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_metadata_key_request *r);
bool sr_read_get_metadata_key(sr_reader *r, sr_arena *a, sr_get_metadata_key_reply *out);

/* Creates a KMS key and returns it encrypted. The HSM does not store it. */
typedef struct sr_make_key_token_request {
    sr_bytes request; /* UUID of the request to the KMS, for the audit log; the same in all of these functions */
    sr_bytes key; /* key id: a UUID, or mrk- and 32 hexadecimal digits; the token is valid only for this id */
    sr_bytes spec; /* KeySpec as in AWS's API */
    sr_bytes usage; /* KeyUsage as in AWS's API */
} sr_make_key_token_request;

/* Answers MakeKeyToken. */
typedef struct sr_make_key_token_reply {
    sr_bytes token; /* the encrypted key */
    sr_bytes material_id; /* id of the key material */
    sr_bytes public_key; /* SubjectPublicKeyInfo; empty for symmetric and HMAC keys */
} sr_make_key_token_reply;
bool sr_write_make_key_token(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_make_key_token_request *r);
bool sr_read_make_key_token(sr_reader *r, sr_arena *a, sr_make_key_token_reply *out);

/* Encrypts data under a symmetric KMS key. The data is either given or generated at random. */
typedef struct sr_seal_data_request {
    sr_bytes request;
    sr_bytes key;
    sr_bytes token;
    sr_bytes context; /* the encryption context in canonical form (docs/reference/kms-formats.md) */
    sr_bytes data; /* the data to encrypt; absent: the HSM generates it */
    uint64_t draw; /* number of random bytes to generate, 1 to 1024 */
    bool reveal; /* whether the reply contains the generated bytes */
} sr_seal_data_request;

/* Answers SealData. */
typedef struct sr_seal_data_reply {
    sr_bytes ciphertext;
    sr_bytes plaintext; /* the generated bytes, if reveal was set */
} sr_seal_data_reply;
bool sr_write_seal_data(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_seal_data_request *r);
bool sr_read_seal_data(sr_reader *r, sr_arena *a, sr_seal_data_reply *out);

/* Generates a key pair for use outside the HSM, and encrypts its private key under a symmetric KMS key. */
typedef struct sr_seal_key_pair_request {
    sr_bytes request;
    sr_bytes key;
    sr_bytes token;
    sr_bytes context;
    sr_bytes spec; /* DataKeyPairSpec as in AWS's API */
    bool reveal; /* whether the reply contains the private key */
} sr_seal_key_pair_request;

/* Answers SealKeyPair. */
typedef struct sr_seal_key_pair_reply {
    sr_bytes ciphertext;
    sr_bytes plaintext; /* the private key as PKCS#8, if reveal was set */
    sr_bytes public_key; /* SubjectPublicKeyInfo */
} sr_seal_key_pair_reply;
bool sr_write_seal_key_pair(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_seal_key_pair_request *r);
bool sr_read_seal_key_pair(sr_reader *r, sr_arena *a, sr_seal_key_pair_reply *out);

/* Decrypts a ciphertext of SealData or SealKeyPair. */
typedef struct sr_open_data_request {
    sr_bytes request;
    sr_bytes key;
    sr_bytes token;
    sr_bytes context; /* the encryption context with which the data was encrypted */
    sr_bytes ciphertext;
} sr_open_data_request;

/* Answers OpenData. */
typedef struct sr_open_data_reply {
    sr_bytes plaintext;
} sr_open_data_reply;
bool sr_write_open_data(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_open_data_request *r);
bool sr_read_open_data(sr_reader *r, sr_arena *a, sr_open_data_reply *out);

/* Decrypts a ciphertext and encrypts the data again, under another key or context. The plaintext does not leave the HSM. */
typedef struct sr_reseal_data_request {
    sr_bytes request;
    sr_bytes key; /* id of the key of the present ciphertext */
    sr_bytes token;
    sr_bytes context;
    sr_bytes ciphertext;
    sr_bytes to_key; /* id of the key of the new ciphertext */
    sr_bytes to_token;
    sr_bytes to_context;
} sr_reseal_data_request;

/* Answers ResealData. */
typedef struct sr_reseal_data_reply {
    sr_bytes ciphertext;
} sr_reseal_data_reply;
bool sr_write_reseal_data(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_reseal_data_request *r);
bool sr_read_reseal_data(sr_reader *r, sr_arena *a, sr_reseal_data_reply *out);

/* Signs, verifies, encrypts, decrypts or agrees on a secret with an asymmetric KMS key or an HMAC key. */
typedef struct sr_use_key_token_request {
    sr_bytes request;
    sr_bytes key;
    sr_bytes token;
    uint64_t use; /* Use */
    sr_bytes algorithm; /* name of the algorithm in AWS's API */
    bool is_digest; /* whether the data is already hashed */
    sr_bytes data; /* input; for Derive: the other party's uncompressed point */
    sr_bytes signature; /* the signature to verify */
} sr_use_key_token_request;

/* Answers UseKeyToken. */
typedef struct sr_use_key_token_reply {
    sr_bytes data; /* output; for Encapsulate the ciphertext followed by the secret of 32 bytes */
} sr_use_key_token_reply;
bool sr_write_use_key_token(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_use_key_token_request *r);
bool sr_read_use_key_token(sr_reader *r, sr_arena *a, sr_use_key_token_reply *out);

/* Returns a new public key. Customers wrap key material with it to import it as a KMS key. */
typedef struct sr_begin_key_import_request {
    sr_bytes request;
    sr_bytes key;
    sr_bytes wrapping_spec; /* RSA_2048, RSA_3072 or RSA_4096 */
} sr_begin_key_import_request;

/* Answers BeginKeyImport. */
typedef struct sr_begin_key_import_reply {
    sr_bytes import_token; /* to be passed to FinishKeyImport */
    sr_bytes public_key; /* SubjectPublicKeyInfo */
    uint64_t until; /* when the import token expires, in seconds since 1970 */
} sr_begin_key_import_reply;
bool sr_write_begin_key_import(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_begin_key_import_request *r);
bool sr_read_begin_key_import(sr_reader *r, sr_arena *a, sr_begin_key_import_reply *out);

/* Unwraps imported key material and returns it as a key token. */
typedef struct sr_finish_key_import_request {
    sr_bytes request;
    sr_bytes key;
    sr_bytes import_token;
    sr_bytes algorithm; /* WrappingAlgorithm as in AWS's API, or NONE for a test key that is not wrapped and has no import token */
    sr_bytes wrapped;
    sr_bytes spec;
    sr_bytes usage;
} sr_finish_key_import_request;

/* Answers FinishKeyImport. */
typedef struct sr_finish_key_import_reply {
    sr_bytes token;
    sr_bytes material_id; /* id of the key material; the same material always gets the same id */
    sr_bytes public_key;
} sr_finish_key_import_reply;
bool sr_write_finish_key_import(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_finish_key_import_request *r);
bool sr_read_finish_key_import(sr_reader *r, sr_arena *a, sr_finish_key_import_reply *out);

/* Re-encrypts tokens under the newest domain key, so that older domain keys can be destroyed. Tokens of the newest epoch are returned unchanged. */
typedef struct sr_renew_key_tokens_request {
    struct { const struct sr_key_token *items; size_t count; bool present; } tokens; /* must fit into one frame */
} sr_renew_key_tokens_request;

/* Answers RenewKeyTokens. */
typedef struct sr_renew_key_tokens_reply {
    struct { const struct sr_renewed_token *items; size_t count; bool present; } tokens; /* in the same order */
} sr_renew_key_tokens_reply;
bool sr_write_renew_key_tokens(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_renew_key_tokens_request *r);
bool sr_read_renew_key_tokens(sr_reader *r, sr_arena *a, sr_renew_key_tokens_reply *out);

/* Schedules the deletion of a KMS key. The HSMs refuse its tokens at once, and permanently after the given days. Repeating the request changes nothing. */
typedef struct sr_schedule_key_end_request {
    sr_bytes request;
    sr_bytes key;
    uint64_t days; /* 7 to 30 */
} sr_schedule_key_end_request;

/* Answers ScheduleKeyEnd. */
typedef struct sr_schedule_key_end_reply {
    uint64_t ends; /* seconds since 1970 */
} sr_schedule_key_end_reply;
bool sr_write_schedule_key_end(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_schedule_key_end_request *r);
bool sr_read_schedule_key_end(sr_reader *r, sr_arena *a, sr_schedule_key_end_reply *out);

/* Cancels the deletion of a KMS key, if it is not deleted yet. */
typedef struct sr_cancel_key_end_request {
    sr_bytes request;
    sr_bytes key;
} sr_cancel_key_end_request;

/* Answers CancelKeyEnd. */
typedef struct sr_cancel_key_end_reply {
    char unused; /* no fields */
} sr_cancel_key_end_reply;
bool sr_write_cancel_key_end(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_cancel_key_end_request *r);
bool sr_read_cancel_key_end(sr_reader *r, sr_arena *a, sr_cancel_key_end_reply *out);

/* A KMS server reports that it has no tokens of earlier epochs than this one. The reply names the newest epoch. */
typedef struct sr_keep_tokens_from_request {
    uint64_t epoch; /* 0: the server only asks for the newest epoch */
} sr_keep_tokens_from_request;

/* Answers KeepTokensFrom. */
typedef struct sr_keep_tokens_from_reply {
    uint64_t epoch; /* the newest epoch */
} sr_keep_tokens_from_reply;
bool sr_write_keep_tokens_from(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_keep_tokens_from_request *r);
bool sr_read_keep_tokens_from(sr_reader *r, sr_arena *a, sr_keep_tokens_from_reply *out);

/* Lists the epochs of KMS keys. For admins. */
typedef struct sr_list_token_epochs_request {
    char unused; /* no fields */
} sr_list_token_epochs_request;

/* Answers ListTokenEpochs. */
typedef struct sr_list_token_epochs_reply {
    struct { const struct sr_token_epoch *items; size_t count; bool present; } epochs; /* the newest ones, ordered from oldest to newest */
} sr_list_token_epochs_reply;
bool sr_write_list_token_epochs(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_token_epochs_request *r);
bool sr_read_list_token_epochs(sr_reader *r, sr_arena *a, sr_list_token_epochs_reply *out);

/* Returns an address to which other clusters can send multi-Region KMS keys. The admins and KMS servers of those clusters need it. For admins. The HSM does not store it. */
typedef struct sr_make_key_address_request {
    char unused; /* no fields */
} sr_make_key_address_request;

/* Answers MakeKeyAddress. */
typedef struct sr_make_key_address_reply {
    sr_bytes address; /* signed by this cluster; not secret */
    uint64_t until; /* when it expires, in seconds since 1970 */
} sr_make_key_address_reply;
bool sr_write_make_key_address(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_make_key_address_request *r);
bool sr_read_make_key_address(sr_reader *r, sr_arena *a, sr_make_key_address_reply *out);

/* Lets KMS servers send multi-Region keys to another cluster and receive keys from it. For admins, with approvals for the service Cluster. */
typedef struct sr_enrol_key_partner_request {
    sr_bytes name; /* chosen by the admin */
    sr_bytes address; /* any address of that cluster, even an expired one */
} sr_enrol_key_partner_request;

/* Answers EnrolKeyPartner. */
typedef struct sr_enrol_key_partner_reply {
    char unused; /* no fields */
} sr_enrol_key_partner_reply;
bool sr_write_enrol_key_partner(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_enrol_key_partner_request *r);
bool sr_read_enrol_key_partner(sr_reader *r, sr_arena *a, sr_enrol_key_partner_reply *out);

/* Ends the exchange of keys with another cluster. For admins, with approvals for the service Cluster. */
typedef struct sr_withdraw_key_partner_request {
    sr_bytes name; /* as enrolled */
} sr_withdraw_key_partner_request;

/* Answers WithdrawKeyPartner. */
typedef struct sr_withdraw_key_partner_reply {
    char unused; /* no fields */
} sr_withdraw_key_partner_reply;
bool sr_write_withdraw_key_partner(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_withdraw_key_partner_request *r);
bool sr_read_withdraw_key_partner(sr_reader *r, sr_arena *a, sr_withdraw_key_partner_reply *out);

/* Lists the clusters with which keys can be exchanged. For admins. */
typedef struct sr_list_key_partners_request {
    char unused; /* no fields */
} sr_list_key_partners_request;

/* Answers ListKeyPartners. */
typedef struct sr_list_key_partners_reply {
    sr_bytes own; /* the public key that identifies this cluster to its partners */
    struct { const struct sr_key_partner *items; size_t count; bool present; } partners; /* ordered by name */
} sr_list_key_partners_reply;
bool sr_write_list_key_partners(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_key_partners_request *r);
bool sr_read_list_key_partners(sr_reader *r, sr_arena *a, sr_list_key_partners_reply *out);

/* Encrypts a multi-Region KMS key for a partner cluster. For KMS servers. */
typedef struct sr_send_key_tokens_request {
    sr_bytes request;
    sr_bytes key;
    struct { const struct sr_sealed_token *items; size_t count; bool present; } tokens; /* all versions of its key material, oldest first */
    sr_bytes details; /* data for the partner's KMS; signed but not encrypted */
    sr_bytes address; /* of the partner; it must not have expired */
} sr_send_key_tokens_request;

/* Answers SendKeyTokens. */
typedef struct sr_send_key_tokens_reply {
    sr_bytes parcel; /* only the partner's HSMs can decrypt it */
} sr_send_key_tokens_reply;
bool sr_write_send_key_tokens(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_send_key_tokens_request *r);
bool sr_read_send_key_tokens(sr_reader *r, sr_arena *a, sr_send_key_tokens_reply *out);

/* Decrypts a parcel from a partner cluster and encrypts the key for this cluster. For KMS servers. */
typedef struct sr_receive_key_tokens_request {
    sr_bytes request;
    sr_bytes parcel;
} sr_receive_key_tokens_request;

/* Answers ReceiveKeyTokens. */
typedef struct sr_receive_key_tokens_reply {
    sr_bytes key; /* id of the key */
    sr_bytes spec;
    sr_bytes usage;
    sr_bytes details; /* data from the partner's KMS */
    struct { const struct sr_made_token *items; size_t count; bool present; } tokens; /* in the same order */
} sr_receive_key_tokens_reply;
bool sr_write_receive_key_tokens(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_receive_key_tokens_request *r);
bool sr_read_receive_key_tokens(sr_reader *r, sr_arena *a, sr_receive_key_tokens_reply *out);

/* Schedules or cancels the deletion of a KMS key. While its deletion is scheduled, the HSMs refuse its tokens; after the given days they refuse them permanently. If several messages about a key arrive in any order, the one with the highest version takes effect. */
typedef struct sr_set_key_end_request {
    sr_bytes request;
    sr_bytes key;
    uint64_t days; /* 7 to 30; 0 cancels the deletion */
    uint64_t version; /* each decision about the key has a higher version than the one before */
} sr_set_key_end_request;

/* Answers SetKeyEnd. */
typedef struct sr_set_key_end_reply {
    char unused; /* no fields */
} sr_set_key_end_reply;
bool sr_write_set_key_end(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_set_key_end_request *r);
bool sr_read_set_key_end(sr_reader *r, sr_arena *a, sr_set_key_end_reply *out);

/* Lists the deletions of KMS keys that the HSMs know, so that a KMS server can compare them with its records. */
typedef struct sr_list_key_ends_request {
    sr_bytes after; /* the last key of the previous page; empty: from the beginning */
} sr_list_key_ends_request;

/* Answers ListKeyEnds. */
typedef struct sr_list_key_ends_reply {
    struct { const struct sr_key_end *items; size_t count; bool present; } ends; /* ordered by key id; empty: there are no more */
} sr_list_key_ends_reply;
bool sr_write_list_key_ends(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_key_ends_request *r);
bool sr_read_list_key_ends(sr_reader *r, sr_arena *a, sr_list_key_ends_reply *out);

/* Enrols the next identity of a KMS server. When the server confirms it, the HSMs withdraw the old identity and replace the KMS's metadata key. For admins, with approvals for the service Cluster. */
typedef struct sr_rotate_kms_key_request {
    sr_bytes name; /* as enrolled */
    sr_bytes public_key; /* the server's next instance key */
} sr_rotate_kms_key_request;

/* Answers RotateKmsKey. */
typedef struct sr_rotate_kms_key_reply {
    char unused; /* no fields */
} sr_rotate_kms_key_reply;
bool sr_write_rotate_kms_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_rotate_kms_key_request *r);
bool sr_read_rotate_kms_key(sr_reader *r, sr_arena *a, sr_rotate_kms_key_reply *out);

/* Lets each KMS server replace its identity, and with it the metadata key, at an interval. For admins, with approvals for the service Cluster. */
typedef struct sr_schedule_kms_rotation_request {
    uint64_t days; /* 1 to 3650; 0: never */
} sr_schedule_kms_rotation_request;

/* Answers ScheduleKmsRotation. */
typedef struct sr_schedule_kms_rotation_reply {
    char unused; /* no fields */
} sr_schedule_kms_rotation_reply;
bool sr_write_schedule_kms_rotation(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_schedule_kms_rotation_request *r);
bool sr_read_schedule_kms_rotation(sr_reader *r, sr_arena *a, sr_schedule_kms_rotation_reply *out);

/* Returns how far the replacement of the KMS's metadata key has come. For admins. */
typedef struct sr_get_kms_rotation_request {
    char unused; /* no fields */
} sr_get_kms_rotation_request;

/* Answers GetKmsRotation. */
typedef struct sr_get_kms_rotation_reply {
    uint64_t wanted; /* the first epoch whose metadata key no replaced identity could get; 0: no rotation so far */
    uint64_t reached; /* the epoch that the head of the KMS's records has reached; 0: no rotation so far */
    uint64_t days; /* the schedule; 0: never */
} sr_get_kms_rotation_reply;
bool sr_write_get_kms_rotation(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_kms_rotation_request *r);
bool sr_read_get_kms_rotation(sr_reader *r, sr_arena *a, sr_get_kms_rotation_reply *out);

/* A KMS server asks whether it may create a credential or a right. Under the setting approve-rights, this uses an approved request, or opens one and refuses. */
typedef struct sr_permit_rights_request {
    sr_bytes act; /* the text that admins approve; empty: the server only asks for the setting */
} sr_permit_rights_request;

/* Answers PermitRights. */
typedef struct sr_permit_rights_reply {
    bool required; /* whether the setting is on */
} sr_permit_rights_reply;
bool sr_write_permit_rights(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_permit_rights_request *r);
bool sr_read_permit_rights(sr_reader *r, sr_arena *a, sr_permit_rights_reply *out);

/* A KMS server reports the epoch of its records, and asks what it must replace. */
typedef struct sr_follow_kms_rotation_request {
    uint64_t reached; /* the epoch of the records' head; 0: the server only asks */
} sr_follow_kms_rotation_request;

/* Answers FollowKmsRotation. */
typedef struct sr_follow_kms_rotation_reply {
    uint64_t epoch; /* the epoch whose metadata key must encrypt the records */
    uint64_t reached; /* records with a head of an earlier epoch are an older copy, or forged */
    uint64_t oldest; /* the keys of earlier epochs were destroyed */
    sr_bytes next_key; /* the server's next instance key, which it must confirm; empty: none */
    bool is_due; /* whether the schedule requires a new identity */
} sr_follow_kms_rotation_reply;
bool sr_write_follow_kms_rotation(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_follow_kms_rotation_request *r);
bool sr_read_follow_kms_rotation(sr_reader *r, sr_arena *a, sr_follow_kms_rotation_reply *out);

/* Returns the metadata keys from epoch 2 on that still exist. GetMetadataKey returns that of epoch 1. For KMS servers. */
typedef struct sr_get_metadata_keys_request {
    uint64_t newest; /* the last epoch to return */
} sr_get_metadata_keys_request;

/* Answers GetMetadataKeys. */
typedef struct sr_get_metadata_keys_reply {
    sr_bytes keys; /* for each epoch, oldest first: its number (8 bytes, big-endian) and its key (32 bytes) */
} sr_get_metadata_keys_reply;
bool sr_write_get_metadata_keys(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_metadata_keys_request *r);
bool sr_read_get_metadata_keys(sr_reader *r, sr_arena *a, sr_get_metadata_keys_reply *out);

/* A KMS server that calls with its next identity confirms it. With another key, the server enrols that key as its next identity, if the schedule requires one. */
typedef struct sr_replace_kms_identity_request {
    sr_bytes public_key; /* the server's next instance key */
} sr_replace_kms_identity_request;

/* Answers ReplaceKmsIdentity. */
typedef struct sr_replace_kms_identity_reply {
    char unused; /* no fields */
} sr_replace_kms_identity_reply;
bool sr_write_replace_kms_identity(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_replace_kms_identity_request *r);
bool sr_read_replace_kms_identity(sr_reader *r, sr_arena *a, sr_replace_kms_identity_reply *out);

/* Exports a user or a key for a clone of this cluster, which is a cluster that was created from its backup. Only HSMs of these two clusters can decrypt it. For admins, with approvals for the service Cluster. */
typedef struct sr_send_replica_request {
    uint64_t key; /* handle; 0 to export a user */
    uint64_t role; /* role of the user */
    sr_bytes user; /* name */
} sr_send_replica_request;

/* Answers SendReplica. */
typedef struct sr_send_replica_reply {
    sr_bytes path; /* to be passed to ReceiveReplica */
    sr_bytes content; /* to be passed to ReceiveReplica */
} sr_send_replica_reply;
bool sr_write_send_replica(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_send_replica_request *r);
bool sr_read_send_replica(sr_reader *r, sr_arena *a, sr_send_replica_reply *out);

/* Imports what SendReplica of the other cluster returned. The owner of a key and the users with whom it is shared must already exist. For admins, with approvals for the service Cluster. */
typedef struct sr_receive_replica_request {
    sr_bytes path; /* from SendReplica */
    sr_bytes content; /* from SendReplica */
} sr_receive_replica_request;

/* Answers ReceiveReplica. */
typedef struct sr_receive_replica_reply {
    uint64_t key; /* the handle, which is the same as in the other cluster; 0 for a user */
} sr_receive_replica_reply;
bool sr_write_receive_replica(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_receive_replica_request *r);
bool sr_read_receive_replica(sr_reader *r, sr_arena *a, sr_receive_replica_reply *out);

/* Returns a setting of the cluster. For logged-in users. */
typedef struct sr_get_settings_request {
    char unused; /* no fields */
} sr_get_settings_request;

/* Answers GetSettings. */
typedef struct sr_get_settings_reply {
    bool pkcs1_decryption; /* whether C_Decrypt allows CKM_RSA_PKCS */
} sr_get_settings_reply;
bool sr_write_get_settings(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_settings_request *r);
bool sr_read_get_settings(sr_reader *r, sr_arena *a, sr_get_settings_reply *out);

/* Changes this setting. For admins. */
typedef struct sr_set_settings_request {
    bool pkcs1_decryption; /* as in GetSettings */
} sr_set_settings_request;

/* Answers SetSettings. */
typedef struct sr_set_settings_reply {
    char unused; /* no fields */
} sr_set_settings_reply;
bool sr_write_set_settings(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_set_settings_request *r);
bool sr_read_set_settings(sr_reader *r, sr_arena *a, sr_set_settings_reply *out);

/* Lists the settings of the cluster: all for logged-in users, only the public ones for others. */
typedef struct sr_list_settings_request {
    char unused; /* no fields */
} sr_list_settings_request;

/* Answers ListSettings. */
typedef struct sr_list_settings_reply {
    struct { const struct sr_setting *items; size_t count; bool present; } settings; /* with the names that `cloudhsm-cli cluster setting` uses */
} sr_list_settings_reply;
bool sr_write_list_settings(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_settings_request *r);
bool sr_read_list_settings(sr_reader *r, sr_arena *a, sr_list_settings_reply *out);

/* Changes the named settings, either all of them or none. Other settings do not change. For admins. */
typedef struct sr_change_settings_request {
    struct { const struct sr_setting *items; size_t count; bool present; } settings; /* as in ListSettings */
} sr_change_settings_request;

/* Answers ChangeSettings. */
typedef struct sr_change_settings_reply {
    char unused; /* no fields */
} sr_change_settings_reply;
bool sr_write_change_settings(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_change_settings_request *r);
bool sr_read_change_settings(sr_reader *r, sr_arena *a, sr_change_settings_reply *out);

/* Begins an epoch with a new cluster key. The HSMs then encrypt all records again. For admins, with approvals for the service Cluster. */
typedef struct sr_rotate_cluster_key_request {
    char unused; /* no fields */
} sr_rotate_cluster_key_request;

/* Answers RotateClusterKey. */
typedef struct sr_rotate_cluster_key_reply {
    uint64_t epoch; /* the new epoch */
} sr_rotate_cluster_key_reply;
bool sr_write_rotate_cluster_key(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_rotate_cluster_key_request *r);
bool sr_read_rotate_cluster_key(sr_reader *r, sr_arena *a, sr_rotate_cluster_key_reply *out);

/* Like RotateClusterKey, but also ends all logins and their tickets, including the caller's. */
typedef struct sr_end_logins_request {
    char unused; /* no fields */
} sr_end_logins_request;

/* Answers EndLogins. */
typedef struct sr_end_logins_reply {
    uint64_t epoch; /* the new epoch */
} sr_end_logins_reply;
bool sr_write_end_logins(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_end_logins_request *r);
bool sr_read_end_logins(sr_reader *r, sr_arena *a, sr_end_logins_reply *out);

/* Lets the HSMs replace the cluster key at an interval. For admins, with approvals for the service Cluster. */
typedef struct sr_schedule_cluster_rotation_request {
    uint64_t days; /* at most 3650; 0: never */
} sr_schedule_cluster_rotation_request;

/* Answers ScheduleClusterRotation. */
typedef struct sr_schedule_cluster_rotation_reply {
    char unused; /* no fields */
} sr_schedule_cluster_rotation_reply;
bool sr_write_schedule_cluster_rotation(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_schedule_cluster_rotation_request *r);
bool sr_read_schedule_cluster_rotation(sr_reader *r, sr_arena *a, sr_schedule_cluster_rotation_reply *out);

/* Lists the requests that wait for admins, and then approved ones that are not used yet. No login needed. */
typedef struct sr_list_requests_request {
    char unused; /* no fields */
} sr_list_requests_request;

/* Answers ListRequests. */
typedef struct sr_list_requests_reply {
    struct { const struct sr_pending_request *items; size_t count; bool present; } requests; /* in each group the oldest first */
} sr_list_requests_reply;
bool sr_write_list_requests(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_requests_request *r);
bool sr_read_list_requests(sr_reader *r, sr_arena *a, sr_list_requests_reply *out);

/* Adds an admin's approval to a request. The signature replaces a login. */
typedef struct sr_approve_request_request {
    sr_bytes id; /* of the request */
    sr_bytes user; /* the admin */
    sr_bytes signature; /* by the admin's key for approvals, over the SHA-256 of these lines, each with a line feed: strongroom request 1, the cluster, id, expires, acts */
    sr_bytes answer; /* replaces the request's answer, unless it is empty */
} sr_approve_request_request;

/* Answers ApproveRequest. */
typedef struct sr_approve_request_reply {
    sr_pending_request request; /* with this approval */
} sr_approve_request_reply;
bool sr_write_approve_request(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_approve_request_request *r);
bool sr_read_approve_request(sr_reader *r, sr_arena *a, sr_approve_request_reply *out);

/* Sets a crypto-user's password. The present password and its logins stay valid for some time. Only admins can do this, with approvals for the service User. */
typedef struct sr_replace_password_request {
    sr_bytes name; /* the crypto-user */
    sr_bytes password; /* UTF-8 */
    uint64_t overlap; /* seconds; at most 30 days */
} sr_replace_password_request;

/* Answers ReplacePassword. */
typedef struct sr_replace_password_reply {
    char unused; /* no fields */
} sr_replace_password_reply;
bool sr_write_replace_password(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_replace_password_request *r);
bool sr_read_replace_password(sr_reader *r, sr_arena *a, sr_replace_password_reply *out);

/* Encrypts a new admin's password and approval key for CreateAdmin. The result is valid for seven days. No login needed. */
typedef struct sr_prepare_admin_request {
    sr_bytes name; /* the new admin */
    sr_bytes password; /* UTF-8 */
    sr_bytes key; /* SubjectPublicKeyInfo */
    sr_bytes signature; /* by that key, over the SHA-256 of these lines, each with a line feed: strongroom new admin 1, the cluster, the name in lower case */
} sr_prepare_admin_request;

/* Answers PrepareAdmin. */
typedef struct sr_prepare_admin_reply {
    sr_bytes encrypted; /* only the cluster's HSMs can read it */
} sr_prepare_admin_reply;
bool sr_write_prepare_admin(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_prepare_admin_request *r);
bool sr_read_prepare_admin(sr_reader *r, sr_arena *a, sr_prepare_admin_reply *out);

/* Creates an admin with the result of PrepareAdmin. An admin without an approval key can send their own, which replaces their password. For admins, with approvals for the service User. */
typedef struct sr_create_admin_request {
    sr_bytes name; /* the new admin */
    sr_bytes encrypted; /* from PrepareAdmin */
} sr_create_admin_request;

/* Answers CreateAdmin. */
typedef struct sr_create_admin_reply {
    char unused; /* no fields */
} sr_create_admin_reply;
bool sr_write_create_admin(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_create_admin_request *r);
bool sr_read_create_admin(sr_reader *r, sr_arena *a, sr_create_admin_reply *out);

/* Ends a request that has not been used. One admin can do this. The signature replaces a login. */
typedef struct sr_reject_request_request {
    sr_bytes id; /* of the request */
    sr_bytes user; /* the admin */
    sr_bytes signature; /* by the admin's key for approvals, over the SHA-256 of these lines, each with a line feed: strongroom rejection 1, the cluster, id */
} sr_reject_request_request;

/* Answers RejectRequest. */
typedef struct sr_reject_request_reply {
    char unused; /* no fields */
} sr_reject_request_reply;
bool sr_write_reject_request(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_reject_request_request *r);
bool sr_read_reject_request(sr_reader *r, sr_arena *a, sr_reject_request_reply *out);

/* Returns the progress of the cluster key's rotation. No login needed. */
typedef struct sr_get_cluster_rotation_request {
    char unused; /* no fields */
} sr_get_cluster_rotation_request;

/* Answers GetClusterRotation. */
typedef struct sr_get_cluster_rotation_reply {
    uint64_t epoch; /* the newest epoch */
    uint64_t records_left; /* records that still need an older key */
    uint64_t old_keys; /* older keys that this HSM keeps */
    uint64_t kept_until; /* when they can be destroyed, in seconds since 1970; 0: not known yet */
    sr_bytes lacking; /* the HSMs that have not confirmed the newest key, separated by commas */
    bool waits_for_token_epoch; /* whether new KMS keys are still encrypted under a key from before the rotation */
    uint64_t next; /* when the schedule begins the next epoch, in seconds since 1970; 0: never */
} sr_get_cluster_rotation_reply;
bool sr_write_get_cluster_rotation(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_cluster_rotation_request *r);
bool sr_read_get_cluster_rotation(sr_reader *r, sr_arena *a, sr_get_cluster_rotation_reply *out);

/* Lists the present HSMs of the cluster, so that clients learn which were added or removed. No login needed. */
typedef struct sr_list_hsms_request {
    char unused; /* no fields */
} sr_list_hsms_request;

/* Answers ListHsms. */
typedef struct sr_list_hsms_reply {
    struct { const struct sr_hsm_place *items; size_t count; bool present; } hsms; /* ordered by id */
} sr_list_hsms_reply;
bool sr_write_list_hsms(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_hsms_request *r);
bool sr_read_list_hsms(sr_reader *r, sr_arena *a, sr_list_hsms_reply *out);

/* Returns what this HSM knows about its store and its cluster. No login needed. The HSM reads the store for this, and answers even if it can't. */
typedef struct sr_get_cluster_health_request {
    char unused; /* no fields */
} sr_get_cluster_health_request;

/* Answers GetClusterHealth. */
typedef struct sr_get_cluster_health_reply {
    bool store_away; /* whether the HSM can't read the store now */
    struct { const struct sr_removed_hsm *items; size_t count; bool present; } unerased; /* HSMs that were removed without proof that they erased their keys; only the newest ones */
    struct { const struct sr_setting *items; size_t count; bool present; } settings; /* the public settings */
    uint64_t read_form; /* newest record format that this HSM's program can read */
    uint64_t written_form; /* newest record format that the cluster writes; all its HSMs can read it */
} sr_get_cluster_health_reply;
bool sr_write_get_cluster_health(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_cluster_health_request *r);
bool sr_read_get_cluster_health(sr_reader *r, sr_arena *a, sr_get_cluster_health_reply *out);

/* Lists the members of the etcd that stores the cluster's records. Empty if they are in SQLite. No login needed. */
typedef struct sr_get_store_members_request {
    char unused; /* no fields */
} sr_get_store_members_request;

/* Answers GetStoreMembers. */
typedef struct sr_get_store_members_reply {
    struct { const struct sr_store_member *items; size_t count; bool present; } members; /* as they were some seconds ago */
} sr_get_store_members_reply;
bool sr_write_get_store_members(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_store_members_request *r);
bool sr_read_get_store_members(sr_reader *r, sr_arena *a, sr_get_store_members_reply *out);

/* Returns the FIPS provider of OpenSSL that this HSM uses. Needs no login. */
typedef struct sr_get_fips_module_request {
    char unused; /* no fields */
} sr_get_fips_module_request;

/* Answers GetFipsModule. */
typedef struct sr_get_fips_module_reply {
    sr_bytes name; /* as the module reports it; empty if none is loaded */
    sr_bytes version; /* as the module reports it */
    uint64_t certificate; /* number of its CMVP certificate, as the operator states it; 0 if not stated */
} sr_get_fips_module_reply;
bool sr_write_get_fips_module(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_fips_module_request *r);
bool sr_read_get_fips_module(sr_reader *r, sr_arena *a, sr_get_fips_module_reply *out);

/* Generates a key, encrypts and decrypts with it, and destroys it. Needs no login, and the audit log does not record it. */
typedef struct sr_probe_request {
    char unused; /* no fields */
} sr_probe_request;

/* Answers Probe. */
typedef struct sr_probe_reply {
    sr_bytes failure; /* why this HSM uses no key now; empty if the key has worked */
    uint64_t time; /* the HSM's clock, in seconds since 1970 */
    sr_bytes share_set; /* id of the set of shares that opens this HSM; empty if it has none */
} sr_probe_reply;
bool sr_write_probe(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_probe_request *r);
bool sr_read_probe(sr_reader *r, sr_arena *a, sr_probe_reply *out);

/* Returns a quote of the TPM that seals this HSM: the TPM signs the nonce and its PCRs with the HSM's key in the TPM. Needs no login, so that a client can check the machine before it sends a password. */
typedef struct sr_get_quote_request {
    sr_bytes nonce; /* chosen by the caller; it proves that the quote is new */
} sr_get_quote_request;

/* Answers GetQuote. */
typedef struct sr_get_quote_reply {
    sr_bytes quote; /* TPMS_ATTEST; the signature is over exactly these bytes */
    sr_bytes signature; /* ECDSA with SHA-256, DER */
    sr_bytes key; /* the public key of the signature, as SubjectPublicKeyInfo */
    sr_bytes pcrs; /* the values of the PCRs that the quote covers, 32 bytes each, in ascending order */
    sr_bytes hsm_certificates; /* of the HSM's identity, PEM. Their subject names the key if the HSM had this TPM at its ceremony */
} sr_get_quote_reply;
bool sr_write_get_quote(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_quote_request *r);
bool sr_read_get_quote(sr_reader *r, sr_arena *a, sr_get_quote_reply *out);

/* Returns the certificate that the maker of this HSM's TPM has issued for the TPM's RSA endorsement key. For admins. */
typedef struct sr_get_tpm_certificate_request {
    char unused; /* no fields */
} sr_get_tpm_certificate_request;

/* Answers GetTpmCertificate. */
typedef struct sr_get_tpm_certificate_reply {
    sr_bytes certificate; /* X.509, DER */
} sr_get_tpm_certificate_reply;
bool sr_write_get_tpm_certificate(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_tpm_certificate_request *r);
bool sr_read_get_tpm_certificate(sr_reader *r, sr_arena *a, sr_get_tpm_certificate_reply *out);

/* Runs TPM2_ActivateCredential. The TPM opens the challenge only if it has both the endorsement key and the key that signs this HSM's quotes. For admins. */
typedef struct sr_open_tpm_challenge_request {
    sr_bytes credential; /* the content of the TPM2B_ID_OBJECT */
    sr_bytes seed; /* the content of the TPM2B_ENCRYPTED_SECRET */
} sr_open_tpm_challenge_request;

/* Answers OpenTpmChallenge. */
typedef struct sr_open_tpm_challenge_reply {
    sr_bytes answer; /* the value that the caller has encrypted */
} sr_open_tpm_challenge_reply;
bool sr_write_open_tpm_challenge(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_open_tpm_challenge_request *r);
bool sr_read_open_tpm_challenge(sr_reader *r, sr_arena *a, sr_open_tpm_challenge_reply *out);

/* Destroys this HSM's root key and ends its process. For admins, with the approvals of the service Cluster. Refused unless another HSM has the cluster's keys and answers. */
typedef struct sr_zeroize_as_admin_request {
    sr_bytes hsm; /* its id, so that no other HSM is zeroized by mistake */
} sr_zeroize_as_admin_request;

/* Answers ZeroizeAsAdmin. */
typedef struct sr_zeroize_as_admin_reply {
    bool complete; /* false: the TPM or the disk failed or needed more than 45 seconds. The next start of the HSM completes the work */
} sr_zeroize_as_admin_reply;
bool sr_write_zeroize_as_admin(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_zeroize_as_admin_request *r);
bool sr_read_zeroize_as_admin(sr_reader *r, sr_arena *a, sr_zeroize_as_admin_reply *out);

/* Returns whether this HSM's audit log contains keys that an earlier release used with CKM_AES_GCM when it did not yet replace an IV of zeros with a generated one. No login needed. The log does not record the IVs. */
typedef struct sr_get_earlier_gcm_use_request {
    char unused; /* no fields */
} sr_get_earlier_gcm_use_request;

/* Answers GetEarlierGcmUse. */
typedef struct sr_get_earlier_gcm_use_reply {
    bool complete; /* false: the HSM is still reading its log, or can't read it */
    uint64_t keys; /* number of existing keys that encrypted or wrapped data in this way */
    uint64_t last; /* time of the last such use, in seconds since 1970 */
} sr_get_earlier_gcm_use_reply;
bool sr_write_get_earlier_gcm_use(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_earlier_gcm_use_request *r);
bool sr_read_get_earlier_gcm_use(sr_reader *r, sr_arena *a, sr_get_earlier_gcm_use_reply *out);

/* Two HSMs of a cluster compare the newest heads that they have seen, to notice if they use different copies of the store. Only HSMs can call this: each signs with its hardware identity. */
typedef struct sr_compare_heads_request {
    sr_bytes head; /* the newest head that the calling HSM has seen, signed */
} sr_compare_heads_request;

/* Answers CompareHeads. */
typedef struct sr_compare_heads_reply {
    sr_bytes head; /* the newest head that the answering HSM has seen, and whether its store contains the caller's head */
} sr_compare_heads_reply;
bool sr_write_compare_heads(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_compare_heads_request *r);
bool sr_read_compare_heads(sr_reader *r, sr_arena *a, sr_compare_heads_reply *out);

/* Creates a quorum token. It is valid only in this login. */
typedef struct sr_generate_quorum_token_request {
    uint64_t service; /* QuorumService */
    struct { uint64_t value; bool present; } key; /* handle of the key, for services that concern a key */
} sr_generate_quorum_token_request;

/* Answers GenerateQuorumToken. */
typedef struct sr_generate_quorum_token_reply {
    sr_bytes approval_data; /* the approvers sign the SHA-256 of this, which is the token */
} sr_generate_quorum_token_reply;
bool sr_write_generate_quorum_token(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_generate_quorum_token_request *r);
bool sr_read_generate_quorum_token(sr_reader *r, sr_arena *a, sr_generate_quorum_token_reply *out);

/* Presents the approvers' signatures of a token. When there are enough, the login may do the approved operation once. */
typedef struct sr_approve_quorum_token_request {
    sr_bytes approval_data; /* from GenerateQuorumToken */
    struct { const struct sr_approval *items; size_t count; bool present; } approvals; /* each from a different user */
} sr_approve_quorum_token_request;

/* Answers ApproveQuorumToken. */
typedef struct sr_approve_quorum_token_reply {
    char unused; /* no fields */
} sr_approve_quorum_token_reply;
bool sr_write_approve_quorum_token(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_approve_quorum_token_request *r);
bool sr_read_approve_quorum_token(sr_reader *r, sr_arena *a, sr_approve_quorum_token_reply *out);

/* Lists the valid quorum tokens of this HSM. */
typedef struct sr_list_quorum_tokens_request {
    char unused; /* no fields */
} sr_list_quorum_tokens_request;

/* Answers ListQuorumTokens. */
typedef struct sr_list_quorum_tokens_reply {
    struct { const struct sr_quorum_token *items; size_t count; bool present; } tokens;
} sr_list_quorum_tokens_reply;
bool sr_write_list_quorum_tokens(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_quorum_tokens_request *r);
bool sr_read_list_quorum_tokens(sr_reader *r, sr_arena *a, sr_list_quorum_tokens_reply *out);

/* Deletes quorum tokens. For admins. */
typedef struct sr_delete_quorum_tokens_request {
    bool all; /* true: the tokens of all users; false: only the admin's own */
} sr_delete_quorum_tokens_request;

/* Answers DeleteQuorumTokens. */
typedef struct sr_delete_quorum_tokens_reply {
    char unused; /* no fields */
} sr_delete_quorum_tokens_reply;
bool sr_write_delete_quorum_tokens(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_delete_quorum_tokens_request *r);
bool sr_read_delete_quorum_tokens(sr_reader *r, sr_arena *a, sr_delete_quorum_tokens_reply *out);

/* Deletes one of the admin's own tokens, if it exists. */
typedef struct sr_delete_quorum_token_request {
    sr_bytes approval_data; /* of the token */
} sr_delete_quorum_token_request;

/* Answers DeleteQuorumToken. */
typedef struct sr_delete_quorum_token_reply {
    char unused; /* no fields */
} sr_delete_quorum_token_reply;
bool sr_write_delete_quorum_token(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_delete_quorum_token_request *r);
bool sr_read_delete_quorum_token(sr_reader *r, sr_arena *a, sr_delete_quorum_token_reply *out);

/* Returns how many approvals operations need. No login needed. */
typedef struct sr_get_quorum_settings_request {
    char unused; /* no fields */
} sr_get_quorum_settings_request;

/* Answers GetQuorumSettings. */
typedef struct sr_get_quorum_settings_reply {
    uint64_t user; /* number of approvals for changes to users; 1: none */
    uint64_t quorum; /* number of approvals for changes to these numbers */
    uint64_t cluster; /* number of approvals for changes to the cluster's settings */
    uint64_t generated_for; /* seconds within which a token must be approved */
    uint64_t approved_for; /* seconds within which an approved token must be used */
} sr_get_quorum_settings_reply;
bool sr_write_get_quorum_settings(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_quorum_settings_request *r);
bool sr_read_get_quorum_settings(sr_reader *r, sr_arena *a, sr_get_quorum_settings_reply *out);

/* Sets how many approvals a service needs. For admins, with approvals for the service Quorum. */
typedef struct sr_set_quorum_value_request {
    uint64_t service; /* QuorumService: User, Quorum, Cluster or OfAdmins */
    uint64_t value; /* 1 to 8 */
} sr_set_quorum_value_request;

/* Answers SetQuorumValue. */
typedef struct sr_set_quorum_value_reply {
    char unused; /* no fields */
} sr_set_quorum_value_reply;
bool sr_write_set_quorum_value(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_set_quorum_value_request *r);
bool sr_read_set_quorum_value(sr_reader *r, sr_arena *a, sr_set_quorum_value_reply *out);

/* Sets the time limits of quorum tokens. For admins. */
typedef struct sr_set_quorum_timeouts_request {
    struct { uint64_t value; bool present; } generated_for; /* seconds, 1 to 86400 */
    struct { uint64_t value; bool present; } approved_for; /* seconds, 1 to 86400 */
} sr_set_quorum_timeouts_request;

/* Answers SetQuorumTimeouts. */
typedef struct sr_set_quorum_timeouts_reply {
    char unused; /* no fields */
} sr_set_quorum_timeouts_reply;
bool sr_write_set_quorum_timeouts(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_set_quorum_timeouts_request *r);
bool sr_read_set_quorum_timeouts(sr_reader *r, sr_arena *a, sr_set_quorum_timeouts_reply *out);

/* Creates a quorum token for one operation, which its approval data contains. It is valid only in this login. */
typedef struct sr_generate_operation_token_request {
    uint64_t operation; /* ApprovedOperation */
    sr_bytes target; /* name of the user, KMS server or cluster that the operation changes; for DeleteKeyOwner the user, a space and the new owner; for ReplacePassword the user, a space and the overlap in seconds */
    struct { uint64_t value; bool present; } role; /* Role, if the target is a user */
} sr_generate_operation_token_request;

/* Answers GenerateOperationToken. */
typedef struct sr_generate_operation_token_reply {
    sr_bytes approval_data; /* its SHA-256 is the token, which approvers sign */
} sr_generate_operation_token_reply;
bool sr_write_generate_operation_token(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_generate_operation_token_request *r);
bool sr_read_generate_operation_token(sr_reader *r, sr_arena *a, sr_generate_operation_token_reply *out);

/* Like GenerateOperationToken, but the token is valid for only one public key. */
typedef struct sr_generate_enrolment_token_request {
    uint64_t operation; /* EnrolKmsServer, RotateKmsKey or EnrolKeyPartner */
    sr_bytes target; /* name of the KMS server or partner */
    sr_bytes public_key; /* Ed25519 */
} sr_generate_enrolment_token_request;

/* Answers GenerateEnrolmentToken. */
typedef struct sr_generate_enrolment_token_reply {
    sr_bytes approval_data; /* its SHA-256 is the token, which approvers sign */
} sr_generate_enrolment_token_reply;
bool sr_write_generate_enrolment_token(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_generate_enrolment_token_request *r);
bool sr_read_generate_enrolment_token(sr_reader *r, sr_arena *a, sr_generate_enrolment_token_reply *out);

/* Registers a CA whose client certificates the cluster accepts. For admins, with approvals for the service Cluster. */
typedef struct sr_register_trust_anchor_request {
    sr_bytes certificates; /* PEM, at most 6,980 bytes: issuing CA first, root last, at most 4 */
} sr_register_trust_anchor_request;

/* Answers RegisterTrustAnchor. */
typedef struct sr_register_trust_anchor_reply {
    uint64_t reference;
} sr_register_trust_anchor_reply;
bool sr_write_register_trust_anchor(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_register_trust_anchor_request *r);
bool sr_read_register_trust_anchor(sr_reader *r, sr_arena *a, sr_register_trust_anchor_reply *out);

/* Removes a registered CA and ends the connections of its clients. For admins, with approvals for the service Cluster. */
typedef struct sr_deregister_trust_anchor_request {
    uint64_t reference;
} sr_deregister_trust_anchor_request;

/* Answers DeregisterTrustAnchor. */
typedef struct sr_deregister_trust_anchor_reply {
    char unused; /* no fields */
} sr_deregister_trust_anchor_reply;
bool sr_write_deregister_trust_anchor(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_deregister_trust_anchor_request *r);
bool sr_read_deregister_trust_anchor(sr_reader *r, sr_arena *a, sr_deregister_trust_anchor_reply *out);

/* Lists the registered CAs. No login needed. */
typedef struct sr_list_trust_anchors_request {
    char unused; /* no fields */
} sr_list_trust_anchors_request;

/* Answers ListTrustAnchors. */
typedef struct sr_list_trust_anchors_reply {
    struct { const struct sr_trust_anchor *items; size_t count; bool present; } anchors;
} sr_list_trust_anchors_reply;
bool sr_write_list_trust_anchors(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_list_trust_anchors_request *r);
bool sr_read_list_trust_anchors(sr_reader *r, sr_arena *a, sr_list_trust_anchors_reply *out);

/* Returns whether clients need a certificate. For logged-in users. */
typedef struct sr_get_mtls_enforcement_request {
    char unused; /* no fields */
} sr_get_mtls_enforcement_request;

/* Answers GetMtlsEnforcement. */
typedef struct sr_get_mtls_enforcement_reply {
    bool enforced; /* whether clients need a certificate */
} sr_get_mtls_enforcement_reply;
bool sr_write_get_mtls_enforcement(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_get_mtls_enforcement_request *r);
bool sr_read_get_mtls_enforcement(sr_reader *r, sr_arena *a, sr_get_mtls_enforcement_reply *out);

/* Sets whether clients need a certificate. Only the user named `admin` can do this, over a connection with a client certificate, and with approvals for the service Cluster. Connections without a certificate then end. */
typedef struct sr_set_mtls_enforcement_request {
    bool enforced; /* whether clients need a certificate */
} sr_set_mtls_enforcement_request;

/* Answers SetMtlsEnforcement. */
typedef struct sr_set_mtls_enforcement_reply {
    char unused; /* no fields */
} sr_set_mtls_enforcement_reply;
bool sr_write_set_mtls_enforcement(sr_writer *w, uint64_t id, uint64_t epoch, uint64_t sequence, const sr_set_mtls_enforcement_request *r);
bool sr_read_set_mtls_enforcement(sr_reader *r, sr_arena *a, sr_set_mtls_enforcement_reply *out);

#endif
