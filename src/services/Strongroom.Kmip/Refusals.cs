namespace Strongroom.Kmip;

/// <summary>KMIP's errors. They have the type of the KMS's errors, so transactions and the trail treat both alike.</summary>
public static class Refusals
{
    // A message can quote the request, and libkmip reads at most 8 KiB.
    private const int MaxLength = 600;

    public static AwsException Of(Reason reason, string message) => new(reason.ToString(), Shorten(message));

    public static AwsException Invalid(string message) => Of(Reason.InvalidField, message);

    public static string Shorten(string text) => text.Length <= MaxLength ? text : string.Concat(text.EnumerateRunes().Take(MaxLength / 2)) + "...";

    /// <summary>Turns an unexpected exception into a KMIP error, which is logged.</summary>
    /// <remarks>The client then still gets the responses to the earlier items of its batch.</remarks>
    public static async Task<Ttlv> GuardAsync(Func<Task<Ttlv>> operation)
    {
        try
        {
            return await operation();
        }
        catch (Exception failed) when (failed is not (AwsException or OperationCanceledException))
        {
            throw Of(Reason.GeneralFailure, $"The server has failed with {failed.GetType().Name}: {failed.Message}");
        }
    }

    /// <summary>Returns the nearest reason that the client's version has. Version 14 is KMIP 1.4.</summary>
    internal static Reason ReasonOf(AwsException refusal, int version)
    {
        var exact = Enum.TryParse<Reason>(refusal.Code, out var kmipReason) ? kmipReason : ReasonOfKmsError(refusal.Code);
        return (exact, version) switch
        {
            (Reason.Sensitive or Reason.NotExtractable, < 14) => Reason.PermissionDenied,
            (Reason.AttributeReadOnly or Reason.IncompatibleCryptographicUsageMask, < 20) => Reason.PermissionDenied,
            // KMIP 2.0 defines this reason, but the test cases of its profiles expect the older one (AKLC-M-2-20, CS-BC-M-14-20).
            (Reason.WrongKeyLifecycleState, < 21) => Reason.PermissionDenied,
            (Reason.AttributeNotFound or Reason.ObjectDestroyed, < 20) => Reason.ItemNotFound,
            (Reason.AttributeSingleValued, < 20) => Reason.IllegalOperation,
            (Reason.NonUniqueNameAttribute or Reason.ServerLimitExceeded, < 20) => Reason.InvalidField,
            _ => exact,
        };
    }

    // Never returns Item Not Found, because a database would react by creating a new master key.
    private static Reason ReasonOfKmsError(string code) =>
        code is "AccessDeniedException" or "DisabledException" or "KMSInvalidStateException" ? Reason.PermissionDenied : Reason.GeneralFailure;
}
