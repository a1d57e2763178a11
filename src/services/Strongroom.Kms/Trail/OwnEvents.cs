using Strongroom.Aws.Logging;
using Strongroom.Kms.Kmip;
using Strongroom.Kms.Machines;
using Strongroom.Trail;

namespace Strongroom.Kms.Trail;

/// <summary>Logs what the KMS does by itself: DeleteKey, RotateKey, DeleteExpiredKeyMaterial and DeleteKmipObject, in CloudTrail's format.</summary>
internal sealed class OwnEvents(TrailLog log, TimeProvider time)
{
    // CloudTrail's name for the service itself. Rules for CloudTrail's events compare with it.
    private const string Service = "AWS Internal";

    // In bytes. Nothing in an event has a length that clients can choose.
    private const int MaxEventLength = 2048;

    /// <summary>Changes a key and logs the change. The change does not begin if there is no room for its event.</summary>
    /// <param name="change">Returns the event's details. Returns null if nothing has changed, for example because another server was faster.</param>
    /// <exception cref="IOException">The log can't be written.</exception>
    public Task RunAsync(string name, KeyRecord key, Func<Task<JsonObject?>> change) =>
        RunAsync(name, (key.Account, key.Region, key.Arn, "keyId", key.Id), change);

    public Task RunAsync(string name, KmipObject stored, Func<Task<JsonObject?>> change) =>
        RunAsync(name, (stored.Scope.Account, stored.Scope.Region, stored.Arn, "objectId", stored.Id), change);

    /// <summary>Stores new credentials or rights, and logs them.</summary>
    /// <remarks>The command logs an event too, but the user who ran the command can delete that event.</remarks>
    /// <param name="store">Returns whether it has stored them. If it returns false, nothing is logged.</param>
    public async Task<bool> GiveRightsAsync(string rights, Func<Task<bool>> store)
    {
        var trailEvent = CallLog.CreateInternalEvent("Strongroom", "AwsServiceEvent", "GiveRights", new() { ["rights"] = rights }, time.GetUtcNow());
        trailEvent["eventSource"] = "iam.amazonaws.com";
        using var reservation = ReserveOrRefuse(JsonText.Bytes(trailEvent).Length + MaxEventLength);
        bool? isStored = null; // Stays null if storing throws. Then the outcome is unknown.
        try
        {
            isStored = await store();
            return isStored.Value;
        }
        finally
        {
            if (isStored is null)
            {
                trailEvent["errorCode"] = "OutcomeUnknown";
            }

            if (isStored != false)
            {
                reservation.Append(JsonText.Bytes(trailEvent));
            }
        }
    }

    private TrailPlace ReserveOrRefuse(int length)
    {
        try
        {
            return log.Reserve(length);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            throw new AwsException(RightsApproval.RefusalCode, $"New credentials and rights are refused while the trail can't be written: {failed.Message}");
        }
    }

    private async Task RunAsync(string name, (string Account, string Region, string Arn, string IdName, string Id) subject, Func<Task<JsonObject?>> change)
    {
        using var reservation = log.Reserve(MaxEventLength);
        if (await change() is not { } details)
        {
            return;
        }

        details[subject.IdName] = subject.Id;
        var resource = new JsonObject
        {
            ["accountId"] = subject.Account,
            ["type"] = TrailEvent.ResourceTypeOf(subject.Arn),
            ["ARN"] = subject.Arn,
        };
        var trailEvent = new JsonObject
        {
            ["eventVersion"] = CallLog.Version,
            ["userIdentity"] = new JsonObject { ["accountId"] = subject.Account, ["invokedBy"] = Service },
            ["eventTime"] = EventWriter.TimeText(time.GetUtcNow()),
            ["eventSource"] = "kms.amazonaws.com",
            ["eventName"] = name,
            ["awsRegion"] = subject.Region,
            ["sourceIPAddress"] = Service,
            ["userAgent"] = Service,
            ["requestParameters"] = null,
            ["responseElements"] = null,
            ["resources"] = new JsonArray(resource),
            ["eventID"] = Guid.NewGuid().ToString(),
            ["readOnly"] = false,
            ["eventType"] = "AwsServiceEvent",
            ["recipientAccountId"] = subject.Account,
            ["serviceEventDetails"] = details,
        };
        reservation.Append(JsonText.Bytes(trailEvent));
    }
}
