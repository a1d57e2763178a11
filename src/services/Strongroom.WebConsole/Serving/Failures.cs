using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;
using Strongroom.Aws.Identities;
using Strongroom.Aws.Serving;
using Strongroom.Client;
using Strongroom.Deployment;

namespace Strongroom.WebConsole.Serving;

/// <summary>Converts a failure into the refusal that the person sees. The log gets the cause of a failure that is not expected.</summary>
internal static class Failures
{
    public static RefusedException Explain(Visit visit, Exception failure)
    {
        switch (failure)
        {
            case RefusedException refusal:
                return refusal;
            case HsmRefusedException refusal:
                return new RefusedException($"The HSM refused: {refusal.Cause}", $"CKR 0x{refusal.Rv:X8}");
            case HsmUnreachableException or HsmNotTrustedException or RefusalException or IdentityException:
            case InvalidDataException or BadHttpRequestException or TooManyBodiesException:
                return new RefusedException(failure.Message);
            case OperationCanceledException when visit.Cancel.IsCancellationRequested:
                return new RefusedException("The browser left before the end.");
            default:
                var id = RandomNumberGenerator.GetHexString(16, lowercase: true);
                visit.Site.Log.PageFailed(failure, visit.Path, id);
                return new RefusedException("The console failed. To see the cause, run: strongroom logs --hsm console", "InternalFailure", id);
        }
    }
}
