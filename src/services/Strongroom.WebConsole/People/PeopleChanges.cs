using Strongroom.WebConsole.Logins;

namespace Strongroom.WebConsole.People;

/// <summary>The forms about users, groups and roles. Each calls one operation of IAM.</summary>
internal static class PeopleChanges
{
    public static async Task<Reply> RunAsync(Visit visit)
    {
        var kind = PeoplePage.KindOf(visit);
        var operation = visit["do"];
        var item = visit["item"];
        (JsonObject Input, string Message) change = operation switch
        {
            "CreateUser" or "CreateGroup" => ([], $"{visit.Id} was created. Add a policy to give it permissions."),
            "CreateRole" => (new() { ["PolicyDocument"] = visit["document"] }, $"{visit.Id} was created. Add a policy to give it permissions."),
            "DeleteUser" or "DeleteGroup" or "DeleteRole" => ([], $"{visit.Id} was deleted."),
            "UpdateAssumeRolePolicy" => (new() { ["PolicyDocument"] = visit["document"] }, "The trust policy was saved."),
            "PutUserPolicy" or "PutGroupPolicy" or "PutRolePolicy" => (
                new() { ["PolicyName"] = item, ["PolicyDocument"] = visit["document"] },
                "The policy was saved."
            ),
            "DeleteUserPolicy" or "DeleteGroupPolicy" or "DeleteRolePolicy" => (new() { ["PolicyName"] = item }, "The policy was deleted."),
            "AddUserToGroup" => (new() { ["UserName"] = item }, $"{item} is now a member."),
            "RemoveUserFromGroup" => (new() { ["UserName"] = item }, $"{item} is no longer a member."),
            "CreateAccessKey" or "CreateLoginProfile" => ([], ""),
            "UpdateAccessKey" => (new() { ["AccessKeyId"] = item, ["Status"] = visit["status"] }, "The access key was changed."),
            "DeleteAccessKey" => (new() { ["AccessKeyId"] = item }, "The access key was deleted."),
            "DeleteLoginProfile" => ([], "The console login was removed."),
            _ => throw new RefusedException($"The console can't call '{operation}'."),
        };
        var deletesIdentity = operation == "Delete" + kind;
        if (deletesIdentity || operation == "DeleteAccessKey")
        {
            visit.RequireConfirmation(deletesIdentity ? visit.Id : "delete");
        }

        if (deletesIdentity && kind != "Group" && await DeletionPreview.AskAsync(visit, kind) is { } question)
        {
            return question;
        }

        change.Input[kind + "Name"] = visit.Id;
        var answer = await visit.IamAsync(operation, change.Input);
        switch (operation)
        {
            case "CreateAccessKey":
                var variables = $"AWS_ACCESS_KEY_ID={answer.Text("AccessKeyId")}\nAWS_SECRET_ACCESS_KEY={answer.Text("SecretAccessKey")}";
                visit.Session.SetMessage(Notice("good", $"<p>Copy the secret now. It is not shown again.</p>{Code(variables)}"));
                break;
            case "CreateLoginProfile":
                var advice = $"Give this address to {visit.Id}. It is valid once, for {LoginAddresses.ValidMinutes} minutes.";
                visit.Session.SetMessage(Notice("good", $"<p>{advice}</p>{Code(answer.Text("Address"))}"));
                break;
            case "DeleteLoginProfile":
                await visit.Site.Sessions.EndAsync(session => session.Person.Id == answer.Text("Id"));
                break;
        }

        return new Done(deletesIdentity ? To("people", ("kind", kind)) : PeoplePage.AddressOf(kind, visit.Id), change.Message);
    }
}
