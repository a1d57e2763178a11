using Strongroom.Client;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Approvals;

/// <summary>Describes operations in words that their approvers know.</summary>
public static class ApprovalText
{
    public static string Describe(ApprovalRequest request) =>
        request.Operation is { } operation ? Describe(operation, request.TargetRole, request.Target) : DescribeService(request);

    /// <summary>Describes one of <see cref="OperationTexts"/>. Most of them are sentences already.</summary>
    public static string DescribeOperation(string operationText)
    {
        if (operationText.Split(' ', 5) is not ["as", var admin, var name, var role, var target])
        {
            // The warning is not part of the approved text, because the HSMs compare that text.
            var isForAll = operationText.Contains("callers []", StringComparison.Ordinal);
            return Printable.Text(operationText) + (isForAll ? ". An empty list of callers means ALL callers" : "");
        }

        var isKnown = Enum.TryParse<ApprovedOperation>(name, out var operation) && Enum.IsDefined(operation);
        if (!isKnown || role is not ("0" or "1" or "2" or "6")) // No role, admin, crypto-user, auditor.
        {
            return Printable.Text(operationText);
        }

        return $"{Printable.Text(admin)} may {Describe(operation, role is "0" ? null : Enum.Parse<Role>(role), target)}";
    }

    private static string Describe(ApprovedOperation operation, Role? targetRole, string given)
    {
        var target = Printable.Text(given);
        var user = targetRole is { } role ? $"the {RoleName.Of(role)} {target}" : target;
        var namesKey = target.Contains(' ', StringComparison.Ordinal);
        var enrolled = namesKey ? target : $"{target} with ANY key";
        return operation switch
        {
            ApprovedOperation.CreateUser => $"create {user}",
            ApprovedOperation.DeleteUser => $"delete {user}",
            ApprovedOperation.DeleteKeyOwner when target.Split(' ') is [var owner, var heir] =>
                $"delete the crypto-user {owner} and give its keys to the crypto-user {heir}",
            ApprovedOperation.ChangePassword => $"set a new password for {user}",
            ApprovedOperation.ReplacePassword when target.Split(' ') is [var name, var seconds] && uint.TryParse(seconds, out var overlap) =>
                $"set a new password for the crypto-user {name}, and keep the present one for {(overlap % 3600 == 0 ? $"{overlap / 3600} h" : $"{overlap} s")}",
            ApprovedOperation.EndLogins => $"replace the cluster key of {target}, and log everybody out",
            ApprovedOperation.RotateClusterKey => $"replace the cluster key of {target}",
            ApprovedOperation.ScheduleClusterRotation when target == "0" => "end the schedule that replaces the cluster key",
            ApprovedOperation.ScheduleClusterRotation => $"let the HSMs replace the cluster key every {target} days",
            ApprovedOperation.EnrolKmsServer => $"let the KMS server {enrolled} make and use KMS keys",
            ApprovedOperation.WithdrawKmsServer => $"cut off the KMS server {target}",
            ApprovedOperation.RotateKmsKey => $"replace the KMS's metadata key, and enrol a new identity of the KMS server {enrolled}",
            ApprovedOperation.ScheduleKmsRotation when target == "0" => "end the schedule that replaces the KMS's metadata key and identities",
            ApprovedOperation.ScheduleKmsRotation => $"let the KMS servers replace their identities and the metadata key every {target} days",
            ApprovedOperation.EnrolKeyPartner => $"let multi-Region KMS keys be sent to the deployment {enrolled} and taken from it",
            ApprovedOperation.WithdrawKeyPartner => $"send no more multi-Region KMS keys to the deployment {target}, and take none from it",
            var other => throw new InvalidDataException($"The token is for an operation that this release does not know ({(ulong)other})."),
        };
    }

    private static string DescribeService(ApprovalRequest request) =>
        request.Service switch
        {
            QuorumService.User => "ANY one change of users: create or delete one, set a password, or change a second factor",
            QuorumService.Quorum => "ANY one change of how many admins must approve",
            QuorumService.Cluster =>
                "ANY one change of the cluster: its settings, its key, its clients' certificates (mTLS), which keys are trusted, who uses or gets KMS keys, or a copy of users and keys to a clone",
            QuorumService.KeyUsage => $"one use of the key 0x{request.Key:x16}",
            QuorumService.KeyManagement =>
                $"one change of the key 0x{request.Key:x16}: wrap it, wrap or unwrap with it, share or unshare it, or set an attribute",
            _ => throw new InvalidDataException($"The token is for a service that this release does not know ({(ulong)request.Service})."),
        };
}
