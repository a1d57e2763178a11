namespace Strongroom.Hsm.Quorum;

/// <summary>A request as admins and its requester see it. The protocol's PendingRequest describes the fields.</summary>
public sealed record RequestInfo(
    ulong Number,
    string Id,
    long Expires,
    string Operations,
    string Question,
    string Answer,
    string[] Approvers,
    int Missing,
    bool IsUsed
);
