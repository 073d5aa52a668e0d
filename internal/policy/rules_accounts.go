package policy

// Actions on accounts and on the server.
const (
	UseAccount     Action = "use_account"
	SecureAccount  Action = "secure_account"
	EditProfile    Action = "edit_profile"
	SearchUsers    Action = "search_users"
	ManageGroups   Action = "manage_groups"
	ManageAccounts Action = "manage_accounts"
	ManageServer   Action = "manage_server"
	InspectServer  Action = "inspect_server"
	HandleUserData Action = "handle_user_data"
)

var accountRules = []Rule{
	{Action: UseAccount, Verb: "see their account, its devices and notifications", Kinds: Accounts, Despite: Timeout},
	{Action: SecureAccount, Verb: "change how they sign in, or delete their account", Kinds: Account, Despite: Timeout},
	{Action: EditProfile, Verb: "change their profile", Kinds: Accounts},
	{Action: SearchUsers, Verb: "search for users and list groups", Kinds: Members, Grant: ListingUsers, Despite: Timeout},
	{Action: ManageGroups, Verb: "manage groups", Kinds: Users, Rank: Moderator},
	{Action: ManageAccounts, Verb: "manage accounts, bots, bans and links", Kinds: Administrators, Rank: Moderator},
	{Action: ManageServer, Verb: "change server roles and settings", Kinds: Accounts, Rank: Moderator},
	{Action: InspectServer, Verb: "see the server's status and audit log", Kinds: Administrators, Rank: Moderator, Keys: true},
	{Action: HandleUserData, Verb: "export or erase another user's data", Kinds: APIKey},
}
