using System.Text.Json.Nodes;
using Strongroom.Aws;
using Strongroom.Kms.Access;
using Strongroom.Kms.Aliases;
using Strongroom.Kms.Attestation;
using Strongroom.Kms.Grants;
using Strongroom.Kms.Imports;
using Strongroom.Kms.Keys;
using Strongroom.Kms.Records;
using Strongroom.Kms.Regions;
using Strongroom.Kms.Rotation;
using Strongroom.Kms.Stores;
using Strongroom.Kms.Tags;
using Strongroom.Kms.Trail;
using Strongroom.Kms.Use;

namespace Strongroom.Kms;

/// <summary>All operations of the KMS API. Every call is logged.</summary>
internal sealed class KmsApi
{
    // The maximum length of a call's outcome in its event, in bytes. The outcome is a response or a refusal.
    private const int LongestOutcome = 8192;

    private readonly Dictionary<string, Func<AwsCall, CancellationToken, Task<JsonObject>>> _operations;
    private readonly CallQuotas _quotas;
    private readonly Recipients _recipients;
    private readonly TrailLog _log;
    private readonly TrailQueue _trail;
    private readonly TimeProvider _time;
    private readonly KmsStore _store;
    private volatile string? _trouble;

    public KmsApi(KmsParts parts, CallQuotas quotas, Recipients recipients, TrailLog trail)
    {
        (_quotas, _recipients, _log, _trail, _time, _store) = (quotas, recipients, trail, new TrailQueue(trail), parts.Time, parts.Store);
        var creation = new KeyCreation(parts);
        var reading = new KeyReading(parts, creation);
        var switches = new KeySwitches(parts);
        var deletion = new KeyDeletion(parts);
        var encryption = new EncryptionOperations(parts);
        var dataKeys = new DataKeyOperations(parts);
        var signing = new SigningOperations(parts);
        var agreement = new AgreementOperations(parts);
        var rotation = new RotationOperations(parts);
        var imports = new ImportOperations(parts);
        var aliases = new AliasOperations(parts);
        var policies = new PolicyOperations(parts);
        var tags = new TagOperations(parts);
        var grants = new GrantOperations(parts);
        var regions = new RegionOperations(parts);
        var partners = new PartnerOperations(parts);
        var (storeSetup, stores) = (new StoreSetup(parts), new StoreOperations(parts));
        _operations = new(StringComparer.Ordinal)
        {
            ["CreateKey"] = creation.CreateAsync,
            ["CreateKeyWithId"] = creation.CreateAsync,
            ["DescribeKey"] = reading.DescribeAsync,
            ["ListKeys"] = reading.ListAsync,
            ["ListKeyDetails"] = new KeySearch(parts).ListAsync,
            ["GetPublicKey"] = reading.GetPublicKeyAsync,
            ["GetKeyLastUsage"] = reading.GetLastUsageAsync,
            ["EnableKey"] = switches.EnableAsync,
            ["DisableKey"] = switches.DisableAsync,
            ["UpdateKeyDescription"] = switches.DescribeAsync,
            ["ScheduleKeyDeletion"] = deletion.ScheduleAsync,
            ["CancelKeyDeletion"] = deletion.CancelAsync,
            ["Encrypt"] = encryption.EncryptAsync,
            ["Decrypt"] = encryption.DecryptAsync,
            ["ReEncrypt"] = encryption.ReEncryptAsync,
            ["GenerateDataKey"] = dataKeys.GenerateAsync,
            ["GenerateDataKeyWithoutPlaintext"] = dataKeys.GenerateWithoutPlaintextAsync,
            ["GenerateDataKeyPair"] = dataKeys.GeneratePairAsync,
            ["GenerateDataKeyPairWithoutPlaintext"] = dataKeys.GeneratePairWithoutPlaintextAsync,
            ["GenerateRandom"] = dataKeys.GenerateRandomAsync,
            ["Sign"] = signing.SignAsync,
            ["Verify"] = signing.VerifyAsync,
            ["GenerateMac"] = signing.GenerateMacAsync,
            ["VerifyMac"] = signing.VerifyMacAsync,
            ["DeriveSharedSecret"] = agreement.DeriveAsync,
            ["Encapsulate"] = agreement.EncapsulateAsync,
            ["Decapsulate"] = agreement.DecapsulateAsync,
            ["EnableKeyRotation"] = rotation.EnableAsync,
            ["DisableKeyRotation"] = rotation.DisableAsync,
            ["GetKeyRotationStatus"] = rotation.GetStatusAsync,
            ["RotateKeyOnDemand"] = rotation.RotateAsync,
            ["ListKeyRotations"] = rotation.ListAsync,
            ["GetParametersForImport"] = imports.BeginAsync,
            ["ImportKeyMaterial"] = imports.ImportAsync,
            ["DeleteImportedKeyMaterial"] = imports.DeleteAsync,
            ["CreateAlias"] = aliases.CreateAsync,
            ["UpdateAlias"] = aliases.UpdateAsync,
            ["DeleteAlias"] = aliases.DeleteAsync,
            ["ListAliases"] = aliases.ListAsync,
            ["GetKeyPolicy"] = policies.GetAsync,
            ["PutKeyPolicy"] = policies.PutAsync,
            ["ReplaceKeyPolicy"] = policies.ReplaceAsync,
            ["ListKeyPolicies"] = policies.ListAsync,
            ["TagResource"] = tags.TagAsync,
            ["UntagResource"] = tags.UntagAsync,
            ["ListResourceTags"] = tags.ListAsync,
            ["CreateGrant"] = grants.CreateAsync,
            ["ListGrants"] = grants.ListAsync,
            ["ListRetirableGrants"] = grants.ListRetirableAsync,
            ["RetireGrant"] = grants.RetireAsync,
            ["RevokeGrant"] = grants.RevokeAsync,
            ["CreateCustomKeyStore"] = storeSetup.CreateAsync,
            ["UpdateCustomKeyStore"] = storeSetup.UpdateAsync,
            ["DescribeCustomKeyStores"] = stores.DescribeAsync,
            ["ConnectCustomKeyStore"] = stores.ConnectAsync,
            ["DisconnectCustomKeyStore"] = stores.DisconnectAsync,
            ["DeleteCustomKeyStore"] = stores.DeleteAsync,
            ["ReplicateKey"] = regions.ReplicateAsync,
            ["UpdatePrimaryRegion"] = regions.UpdatePrimaryAsync,
            ["SendKey"] = partners.SendAsync,
            ["ReceiveKey"] = partners.ReceiveAsync,
            ["RestoreRecords"] = new RestoreOperations(parts).RestoreAsync,
        };
    }

    /// <summary>Why the newest call could not be logged; null if it was logged.</summary>
    public string? Trouble => _trouble;

    /// <summary>Advice for the operator; null if there is nothing to do.</summary>
    public string? Advice => LoggedSecrets.Advise(_store.State.Stores);

    /// <summary>
    /// Answers a call. The call is logged before its caller gets the answer. If it can't be logged, it fails. A call that changes
    /// something does not even begin then.
    /// </summary>
    public async Task<JsonObject> AnswerAsync(AwsCall call, CancellationToken cancel)
    {
        JsonObject answer;
        using var place = TrailEvent.IsReadOnly(call.Operation) ? null : FindPlace(call);
        try
        {
            _quotas.Count(call);
            var recipient = _recipients.Of(call);
            call = recipient is null ? call : call with { Proof = recipient.Prove };
            await _store.FollowAsync().ConfigureAwait(false);
            answer = await (_store.IsShared ? DoTwiceAsync(call, cancel) : _operations[call.Operation](call, cancel)).ConfigureAwait(false);
            if (recipient is not null)
            {
                Recipients.Seal(answer, recipient.Key);
            }
        }
        catch (AwsException refusal)
        {
            await LogAsync(call, null, refusal, place).ConfigureAwait(false);
            throw;
        }

        await LogAsync(call, answer, null, place).ConfigureAwait(false);
        return answer;
    }

    // If something is not found or not ready, another server may have created it or made it ready a moment ago. So this reads the newest
    // records and tries again.
    private async Task<JsonObject> DoTwiceAsync(AwsCall call, CancellationToken cancel)
    {
        try
        {
            return await _operations[call.Operation](call, cancel).ConfigureAwait(false);
        }
        catch (AwsException refusal)
            when (refusal.Code is "NotFoundException" or "DisabledException" or "CustomKeyStoreInvalidStateException"
                || (refusal.Code == "KMSInvalidStateException" && call.Operation != "CreateKey")
            )
        {
            await _store.LookAsync().ConfigureAwait(false);
        }

        return await _operations[call.Operation](call, cancel).ConfigureAwait(false);
    }

    private TrailPlace FindPlace(AwsCall call)
    {
        try
        {
            return _log.Promise(TrailEvent.Write(call, _time.GetUtcNow(), null, null).Length + LongestOutcome);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw Fail(failed);
        }
    }

    private async ValueTask LogAsync(AwsCall call, JsonObject? answer, AwsException? refusal, TrailPlace? place)
    {
        try
        {
            var written = TrailEvent.Write(call, _time.GetUtcNow(), answer, refusal);
            if (place is null)
            {
                await _trail.AppendAsync(written.Span).ConfigureAwait(false);
            }
            else
            {
                place.Append(written.Span);
            }

            if (_trouble is not null)
            {
                _trouble = null;
            }
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw Fail(failed);
        }
    }

    private AwsException Fail(Exception failed)
    {
        _trouble = $"the log of calls can't be written: {failed.Message}";
        return KmsErrors.Internal(_trouble);
    }
}
