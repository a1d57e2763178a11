using System.Text;
using Strongroom.Client;
using Strongroom.Deployment.Procedures.Reporting;
using Strongroom.Wire;

namespace Strongroom.Deployment.Clusters.Users;

/// <summary>Checks the new owner of a deleted user's objects, before admins approve the deletion.</summary>
public static class KeyInheritance
{
    private const int MaxNamed = 10;

    /// <summary>Returns a warning if the user's objects share a label or id with the new owner's, or else null.</summary>
    /// <exception cref="HsmRefusedException">One of the users does not exist.</exception>
    public static async Task<string?> FindConflictAsync(HsmClient admin, string name, string newOwner, CancellationToken cancel)
    {
        var request = new DescribeUserRequest(name, After: 0, newOwner);
        var namesakes = (await admin.CallAsync<DescribeUserRequest, DescribeUserReply>(request, cancel)).Namesakes;
        return namesakes is []
            ? null
            : $"{newOwner} can use objects with the same label or id as these, so its programs could get the wrong one: {DescribeObjects(namesakes)}.";
    }

    /// <summary>Returns the handles and labels of the first objects.</summary>
    public static string DescribeObjects(WireUserKey[] objects)
    {
        var names = objects.Take(MaxNamed).Select(key => $"0x{key.Key:x16} '{Printable.Text(Encoding.UTF8.GetString(key.Label.Span))}'");
        return string.Join(", ", names) + (objects.Length > MaxNamed ? " and more" : "");
    }
}
