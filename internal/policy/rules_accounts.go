package policy

// Actions on accounts and on the server.
const (
	UseAccount      Action = "use_account"
	SecureAccount   Action = "secure_account"
	EditProfile     Action = "edit_profile"
	ControlRemotely Action = "control_remotely"
	SearchUsers     Action = "search_users"
	ListMembers     Action = "list_members"
	ManageGroups    Action = "manage_groups"
	ManageAccounts  Action = "manage_accounts"
	ManageBots      Action = "manage_bots"
	BanModerators   Action = "ban_moderators"
	ManageServer    Action = "manage_server"
	SetServerRules  Action = "set_server_rules"
	InspectServer   Action = "inspect_server"
	HandleUserData  Action = "handle_user_data"
	HandleAccounts  Action = "handle_accounts"
)

var accountRules = []Rule{
	{Action: UseAccount, Verb: "see their account, its devices and notifications", Kinds: Accounts, Despite: Timeout},
	{Action: ListMembers, Verb: "list members and see their usernames", Kinds: Accounts, Despite: Timeout},
	{Action: SecureAccount, Verb: "change how they sign in, or delete their account", Kinds: Account, Despite: Timeout},
	{Action: EditProfile, Verb: "change their profile", Kinds: Accounts},
	// Opening the microphone also takes Speak.
	{Action: ControlRemotely, Verb: "use a remote-control token", Kinds: Users, Despite: Timeout},
	{
		Action:  SearchUsers,
		Verb:    "search for users and list groups",
		Kinds:   Members,
		Grant:   ListingUsers,
		Despite: Timeout,
	},
	{Action: ManageGroups, Verb: "manage groups", Kinds: Users, Rank: Moderator},
	{Action: ManageAccounts, Verb: "manage accounts, bans and sign-up links", Kinds: Administrators, Rank: Moderator},
	// Not for bots, so that a leaked bot token cannot create more.
	{Action: ManageBots, Verb: "manage bots", Kinds: Account | APIKey, Rank: Moderator},
	// An API key has signed the token that makes such a user a moderator.
	{
		Action: BanModerators,
		Verb:   "ban a token user who is a moderator",
		Kinds:  Administrators,
		Rank:   Owner,
		Keys:   true,
	},
	{Action: ManageServer, Verb: "change server roles and settings, and reset passwords", Kinds: Accounts, Rank: Owner},
	{
		Action: SetServerRules, Verb: "set who may create rooms and transcribe", Kinds: Administrators, Rank: Owner,
		Keys: true,
	},
	{
		Action: InspectServer,
		Verb:   "see the server's status and audit log",
		Kinds:  Administrators,
		Rank:   Owner,
		Keys:   true,
	},
	{Action: HandleUserData, Verb: "export or erase another user's data", Kinds: APIKey},
	// Not for bots, which cannot confirm with a password.
	{
		Action: HandleAccounts,
		Verb:   "export or delete another account",
		Kinds:  Account | APIKey,
		Rank:   Owner,
		Keys:   true,
	},
}
